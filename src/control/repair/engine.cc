#include "repair/engine.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <set>
#include <utility>

#include "base/planted.h"
#include "base/units.h"
#include "repair/choice.h"
#include "repair/session.h"
#include "repair/steps.h"

namespace hamster::repair {

using base::Remedy;
using runtime::Task;

namespace {

constexpr std::size_t kMostProblemsTold = 5;
// A node without a leader takes seconds to answer, which the sum of the waits does not include.
constexpr runtime::Micros kLeaderlessLookInterval = std::chrono::seconds(5);

constexpr std::string_view kAfterConversion =
    "The objects are converted, but their old shards are not deleted yet. Leave the node running "
    "for some minutes, and run `hamster repair` again.";

// The remarks with which an advice begins say how to lose nothing.
std::string text_after_declined_loss(const Problem& problem) {
    std::string remarks;
    for (const admin::RepairStep& step : problem.planned.steps) {
        if (!step.remedy.empty()) break;
        remarks += step.text + " ";
    }
    if (!remarks.empty()) {
        return remarks +
               "Then run `hamster repair` again. If you cannot do that, only a step that can lose "
               "something is left.";
    }
    return "Only a step that can lose something is left. Look for another copy of the data first, "
           "or run `hamster repair` again and accept the loss.";
}

// The whole text has been told as a problem already.
std::string first_sentence_of(const Problem& problem) {
    std::string text = problem.sentence();
    const std::size_t end = std::min(text.find(". "), text.find('\n'));
    return end == std::string::npos ? text : text.substr(0, end) + ".";
}

class RepairLoop {
  public:
    RepairLoop(Environment* environment, Mode mode) : session_(environment, mode) {}

    Task<Outcome> run();

  private:
    Task<void> take(Choice choice);
    void note_refusal(const Choice& choice, const Error& error, std::size_t steps_before);
    Task<bool> take_planted_step();
    void tell_problems(bool only_settled);
    void tell_progress() const;

    [[nodiscard]] const Problem* first_problem() const;
    [[nodiscard]] bool expects_change(const Choice& choice) const;
    [[nodiscard]] Outcome outcome(Verdict verdict, std::string summary,
                                  std::optional<NextAction> next = std::nullopt) const;
    [[nodiscard]] Outcome well() const;
    [[nodiscard]] Outcome unfinished(std::optional<NextAction> next) const;

    Session session_;
    std::set<std::string> told_;  // the ids of problems
    int calm_looks_ = 0;
    // Set by a step after which the run ends. One more look comes first, which starts the node.
    std::optional<StepEnd> last_step_;
};

Task<Outcome> RepairLoop::run() {
    const Findings& found = session_.found;
    while (true) {
        const Result<void> looked = co_await session_.look();
        if (!looked) co_return outcome(Verdict::kFailed, looked.error().context);
        if (session_.mode == Mode::kDryRun) {
            co_return found.is_well() ? well()
                                      : outcome(Verdict::kPlanned, "Nothing has been changed.");
        }
        tell_problems(!last_step_ && !session_.is_interrupted);
        if (last_step_) co_return unfinished(last_step_->next);
        if (session_.is_interrupted) co_return unfinished(std::nullopt);
        const bool is_planted = co_await take_planted_step();
        if (is_planted) continue;
        Choice choice = co_await choose_step(&session_);
        if (choice.problem != nullptr) {
            const bool goes_on = co_await session_.may_go_on();
            if (goes_on) co_await take(std::move(choice));
            continue;
        }
        calm_looks_ = found.is_well() ? calm_looks_ + 1 : 0;
        if (calm_looks_ >= (session_.has_changed_something() ? 3 : 2)) co_return well();
        if (calm_looks_ == 0 && !expects_change(choice)) {
            tell_problems(false);
            const Problem* const problem = first_problem();
            // What has no step, or none that is left, is described by its alarm.
            if (!choice.next && problem != nullptr) {
                choice.next = problem->as_next();
                if (problem->is(admin::AlarmId::kLayoutStuck) && found.awaits_collection())
                    choice.next->text = kAfterConversion;
                if (session_.dialog.has_declined_loss())
                    choice.next->text = text_after_declined_loss(*problem);
            }
            co_return unfinished(std::move(choice.next));
        }
        tell_progress();
        const bool lacks_leader = found.status && !found.has_leader();
        co_await session_.wait(lacks_leader ? kLeaderlessLookInterval : kLookInterval);
    }
}

Task<void> RepairLoop::take(Choice choice) {
    tell_problems(false);
    calm_looks_ = 0;
    const std::size_t steps_before = session_.steps.size();
    auto step = needs_stopped_node(choice.remedy)
                    ? take_stopped_step(&session_, choice.remedy, choice.step)
                    : take_served_step(&session_, choice.problem, choice.remedy);
    Result<StepEnd> end = co_await std::move(step);
    if (!end) {
        note_refusal(choice, end.error(), steps_before);
        co_return;
    }
    Attempts& tried = session_.attempts(*choice.problem, choice.remedy);
    tried.next = end->next;
    if (end->kind == StepEnd::Kind::kEndsRun) last_step_ = *end;
    if (end->kind == StepEnd::Kind::kChanged) {
        ++tried.successes;
        session_.dialog.forget_agreements();
        session_.note_change();
    }
    tried.is_set_aside = end->kind != StepEnd::Kind::kChanged || end->next.has_value();
}

void RepairLoop::note_refusal(const Choice& choice, const Error& error, std::size_t steps_before) {
    std::string text = fmt::format("That did not work: {}.", error.context);
    if (session_.steps.size() == steps_before) {
        // The step was refused before it was announced, so the person does not know which it is.
        const std::string command(admin::command_of(choice.remedy));
        if (!command.empty()) text = fmt::format("`{}` cannot help: {}.", command, error.context);
        session_.steps.push_back({choice.remedy, command});
    }
    session_.steps.back().error = error.context;
    session_.tell(Notice::Kind::kRemark, text);
    const bool had_path = session_.dialog.forget_paths();
    Attempts& tried = session_.attempts(*choice.problem, choice.remedy);
    ++tried.refusals;
    tried.refused_at = session_.now;
    tried.next = NextAction{.text = text + " " + choice.problem->as_next().text};
    // The disks would give the same answer again, and each attempt stops the node.
    tried.is_set_aside =
        !had_path && needs_stopped_node(choice.remedy) && choice.remedy != Remedy::kRestartNode;
}

// The simulator can inject this bug, to prove that its checks find it.
Task<bool> RepairLoop::take_planted_step() {
    const Reason reason = session_.found.process.reason;
    if ((reason != Reason::kTooFewDisks && reason != Reason::kNoCurrentMirror) ||
        !session_.steps.empty() || !base::simulator_injects(base::Bug::kHarmfulStep))
        co_return false;
    (void)co_await session_.stop_node();
    session_.begin_step(Remedy::kAcceptLostDisks);
    const OfflineStep step{.remedy = Remedy::kAcceptLostDisks, .is_preview = false};
    (void)co_await session_.environment->run_offline(step);
    session_.note_change();
    co_return true;
}

void RepairLoop::tell_problems(bool only_settled) {
    std::size_t count = 0;
    for (const Problem& problem : session_.found.problems) {
        if (only_settled && !session_.found.is_waiting() && !session_.has_settled(problem))
            continue;
        if (!told_.insert(problem.id()).second || ++count > kMostProblemsTold) continue;
        session_.tell(Notice::Kind::kProblem,
                      problem.sentence() + " " + problem.planned.alarm.meaning);
    }
    if (count > kMostProblemsTold)
        session_.tell(Notice::Kind::kRemark, fmt::format("and {} more", count - kMostProblemsTold));
}

void RepairLoop::tell_progress() const {
    const Findings& found = session_.found;
    if (found.is_well()) return;
    std::string text = "Waiting to see what the store repairs by itself";
    if (const Backlog left = found.backlog(); left.shards > 0) {
        const bool may_fail = std::ranges::any_of(found.problems, [](const Problem& one) {
            return one.is(admin::AlarmId::kShardsBeyondRepair);
        });
        text = fmt::format("{}: {}{} left", may_fail ? "Trying to rebuild" : "Rebuilding",
                           base::count_text(left.shards, "shard"),
                           left.bytes == 0 ? "" : " (" + base::bytes_text(left.bytes) + ")");
    } else if (found.awaits_collection()) {
        text = "The objects are converted. Waiting until their old shards are deleted";
    } else if (first_problem() == nullptr && !found.not_known.empty()) {
        text = "Waiting: " + found.not_known;
    }
    session_.tell(Notice::Kind::kProgress, std::move(text));
}

const Problem* RepairLoop::first_problem() const {
    for (const Problem& problem : session_.found.problems) {
        if (!problem.is_minor()) return &problem;
    }
    return nullptr;
}

// Whether another look can find something else, if no step is taken before it.
bool RepairLoop::expects_change(const Choice& choice) const {
    const Findings& found = session_.found;
    if (found.is_stopped() || session_.standstill() >= kLongestStandstill) return false;
    if (choice.waits || found.awaits_collection()) return true;
    bool store_may_help = false;
    for (const Problem& problem : found.problems) {
        if (problem.is_minor()) continue;
        if (!session_.has_settled(problem)) return true;
        store_may_help = store_may_help || problem.planned.alarm.severity == admin::kCritical ||
                         std::ranges::any_of(problem.advice.steps(), [](const auto& step) {
                             return step.remedy.has_value();
                         });
    }
    if (choice.next || session_.dialog.unanswered()) return false;
    if (first_problem() == nullptr || !found.not_known.empty() || found.backlog() != Backlog())
        return true;
    if (store_may_help) return session_.standstill() < kPatience;
    return session_.has_changed_something() && session_.standstill() < kSettlingTime;
}

Outcome RepairLoop::outcome(Verdict verdict, std::string summary,
                            std::optional<NextAction> next) const {
    return {verdict, std::move(summary), session_.steps, session_.found.plan(), std::move(next)};
}

Outcome RepairLoop::well() const {
    const Findings& found = session_.found;
    // The status also tells of the temporary node of another `hamster repair`.
    if (found.process.is_temporary || (found.status && found.status->here.temporary)) {
        return outcome(Verdict::kNeedsPerson, "Nothing is left to repair, but no client is served.",
                       NextAction{.kind = NextAction::Kind::kStartNode,
                                  .node = found.node(),
                                  .text = "Start the node in the usual way."});
    }
    if (found.problems.empty()) return outcome(Verdict::kWell, "All is well.");
    std::string summary = "Nothing is left to repair. `hamster status` still shows:";
    for (const Problem& problem : found.problems) {
        summary += fmt::format("\n  {}: {} {}", problem.planned.alarm.name, problem.sentence(),
                               problem.planned.ends_by_itself ? "This alarm needs no action."
                                                              : problem.as_next().text);
    }
    return outcome(Verdict::kWell, std::move(summary));
}

Outcome RepairLoop::unfinished(std::optional<NextAction> next) const {
    const Findings& found = session_.found;
    const Problem* const problem = first_problem();
    std::string summary = "The store goes on by itself.";
    if (problem != nullptr) {
        summary = "Not repaired yet: " + first_sentence_of(*problem);
    } else if (!found.not_known.empty()) {
        summary = fmt::format("Not known yet: {}.", found.not_known);
    }
    if (session_.is_interrupted) summary.insert(0, "Interrupted. ");
    if (next && next->kind == NextAction::Kind::kRemedy && !next->text.contains("`hamster repair`"))
        next->text += " Then run `hamster repair` again.";
    Verdict verdict = next ? Verdict::kNeedsPerson : Verdict::kWorking;
    if (const std::optional<Topic> topic = session_.dialog.unanswered()) {
        verdict = Verdict::kNeedsAnswer;
        next =
            NextAction{.node = found.node(),
                       .text = fmt::format("Run `hamster repair` in a terminal. It has to ask: {}",
                                           question_text(*topic))};
    }
    if (found.process.is_temporary) {
        if (next) {
            next->text +=
                "\nThis node has run only for this command. Start it now, in the usual way.";
        } else {
            verdict = Verdict::kNeedsPerson;
            next = NextAction{
                .kind = NextAction::Kind::kStartNode,
                .node = found.node(),
                .text = "Start the node in the usual way, and run `hamster repair` again."};
        }
    }
    return outcome(verdict, std::move(summary), std::move(next));
}

}  // namespace

Task<Outcome> run_repair(Environment* environment, Mode mode) {
    RepairLoop loop(environment, mode);
    co_return co_await loop.run();
}

Outcome run_repair_blocking(Environment* environment, Mode mode) {
    boost::asio::io_context loop(1);
    Outcome outcome;
    boost::asio::co_spawn(loop, run_repair(environment, mode),
                          [&outcome](const std::exception_ptr& thrown, Outcome result) {
                              if (thrown) std::rethrow_exception(thrown);
                              outcome = std::move(result);
                          });
    loop.run();
    return outcome;
}

}  // namespace hamster::repair
