// The subcommand `repair`. Its logic is in repair/engine.h. This file connects that to the node on
// this machine and to the terminal, which are in cli/repair/.
#include <chrono>
#include <iostream>
#include <optional>
#include <utility>
#include <vector>

#include "cli/confirm.h"
#include "cli/control_client.h"
#include "cli/disks/paths.h"
#include "cli/repair/controlled_node.h"
#include "cli/repair/dialogue.h"
#include "cli/repair/installed_service.h"
#include "cli/repair/interruption.h"
#include "cli/repair/outcome.h"
#include "cli/verbs.h"
#include "repair/engine.h"

namespace hamster::cli {

namespace {

class RealRepairEnvironment final : public repair::Environment {
  public:
    RealRepairEnvironment(ControlledNode* node, RepairDialogue* dialogue)
        : node_(node), dialogue_(dialogue) {}

    runtime::Task<Result<repair::NodeProcess>> observe() override { co_return node_->observe(); }
    runtime::Task<Result<std::string>> call(std::string route, std::string request) override {
        co_return node_->call(route, std::move(request));
    }
    runtime::Task<Result<void>> start(bool accepts_lost_segments) override {
        co_return node_->start(accepts_lost_segments);
    }
    runtime::Task<Result<void>> stop() override { co_return node_->stop(); }
    runtime::Task<Result<repair::OfflineReport>> run_offline(repair::OfflineStep step) override {
        dialogue_->clear_progress();  // The step may log a line.
        co_return node_->run_offline(step);
    }
    runtime::Task<repair::Answer> ask(repair::Question question) override {
        co_return dialogue_->ask(question);
    }
    void tell(repair::Notice notice) override { dialogue_->tell(notice); }
    runtime::Task<bool> wait(runtime::Micros time) override {
        co_return sleep_unless_interrupted(std::chrono::ceil<std::chrono::milliseconds>(time));
    }

  private:
    ControlledNode* node_;
    RepairDialogue* dialogue_;
};

repair::Mode repair_mode(const Args& args) {
    if (args.is_on("dry-run")) return repair::Mode::kDryRun;
    return args.is_on("json") || !can_ask() ? repair::Mode::kUnattended
                                            : repair::Mode::kInteractive;
}

// `unit` is null unless the node is a service.
Exit repair_node(const Args& args, Terminal& terminal, const SystemdUnit* unit) {
    TRY(value_or_exit(kExitUsage, disk_options(args)));
    RepairDialogue dialogue(&terminal, &std::cin, args.is_on("json"));
    ControlledNode node(&args, &terminal, unit,
                        [&dialogue](const repair::Notice& notice) { dialogue.tell(notice); });
    RealRepairEnvironment environment(&node, &dialogue);
    const repair::Mode mode = repair_mode(args);
    catch_interruptions();
    const repair::Outcome outcome = repair::run_repair_blocking(&environment, mode);
    const Result<void> released = node.release();
    dialogue.clear_progress();
    show(args, terminal, repair_outcome_json(outcome), repair_outcome_text(outcome, mode));
    TRY(value_or_exit(kExitFailed, released));
    return outcome.verdict == repair::Verdict::kWell ? kExitOk : kExitFailed;
}

Exit run_repair_verb(const Args& args, Terminal& terminal) {
    if (args.is_on("accept-lost-segments")) {
        return fail_usage(
            "leave out -accept-lost-segments: `hamster repair` says what would be lost, and asks");
    }
    TRY_ASSIGN(std::optional<InstalledService> service,
               value_or_exit(kExitUsage, find_installed_service(args, terminal)));
    return service ? repair_node(service->args, service->terminal, &service->unit)
                   : repair_node(args, terminal, nullptr);
}

// It takes all flags of `serve`, so that the line which starts a node can be copied.
std::vector<Flag> repair_flags() {
    std::vector<Flag> all(serve_flags().begin(), serve_flags().end());
    for (Flag& flag : all) {
        if (flag.name == "init") flag.heading = "Settings of serve";
        if (flag.name == "init" || flag.name == "token" || flag.name == "buckets" ||
            flag.name == "apply") {
            flag.help = "accepted, but only `serve` acts on it";
        }
        if (flag.name == "accept-lost-segments") flag.help = "refused: the command asks instead";
    }
    const Flag dry_run{"dry-run", "", "show the problems and their steps, and change nothing", ""};
    const Flag json{"json", "", "print JSON, and ask nothing", ""};
    all.insert(all.begin() + 1, {dry_run, json});
    return all;
}

constexpr std::string_view kRepairLongHelp =
    "Run it on the node's machine, whether the node runs or not. It says what is wrong, takes\n"
    "each step that loses nothing, and ends when all is well or with the one thing that you have\n"
    "to do. Running it again is always safe.\n\n"
    "It asks what a node cannot know, such as whether a disk is gone for good. Before a step that\n"
    "can lose something, it says what. Without a terminal it takes only the harmless steps.\n\n"
    "For the installed service, run it as root, without flags. Otherwise give it the settings\n"
    "of `serve`. It never makes a new store. -dry-run shows the plan, and changes nothing.\n"
    "The exit code is 0 only if all is well.\n";

}  // namespace

std::span<const Verb> repair_verbs() {
    static const std::vector<Flag> flags = repair_flags();
    static const Verb verb{
        "repair",        "",           "Find what is wrong, and repair it", flags, run_repair_verb,
        kRepairLongHelp, Role::kRepair};
    return {&verb, 1};
}

}  // namespace hamster::cli
