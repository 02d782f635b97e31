// scrub: the node that runs on the data directory reads all it has.
#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/progress.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

// What became of them is told by what is left.
std::string outcome_text(const json::object& found) {
    const std::uint64_t damaged = number_of(found, "damaged_shards");
    const std::uint64_t lost = number_of(found, "lost");
    // Repair tries those again that were found again: they are told of once.
    const std::uint64_t tried = number_of(found, "waiting");
    const std::uint64_t waiting = tried - std::min(tried, lost);
    std::string text = fmt::format(
        "Everything was read. Damaged shards found since the node started: {}.", damaged);
    if (waiting > 0) text += fmt::format(" To be restored now: {}.", waiting);
    if (lost > 0) text += fmt::format(" Beyond repair: {}.", lost);
    const bool is_told = bool_of(found, "is_told");
    if (damaged > 0 && is_told && waiting + lost == 0) {
        text += " All are restored, or not needed any more.";
    }
    return text;
}

}  // namespace

int run_scrub(const Args& args, Terminal& terminal) {
    const std::string& data_dir = args.at("data-dir");
    const auto begun = ask_node(data_dir, "POST", "/v1/scrub", {});
    if (!begun) return report_failure(terminal, begun.error());
    const std::uint64_t wanted = number_of(*begun, "scrub_passes");
    if (args.is_on("no-wait")) {
        terminal.out << (args.is_on("json")
                             ? json::serialize(*begun)
                             : "Everything is read now: `hamster status` shows how far it is.")
                     << "\n";
        return kExitOk;
    }
    std::uint64_t seen_uptime = 0;
    const auto look = [&](const Args&, ProgressLine& line) -> Result<json::object> {
        TRY_ASSIGN(json::object status, ask_node(data_dir, "GET", "/v1/status", {}));
        const std::uint64_t passes = number_of(status, "scrub_passes");
        const bool is_done = passes >= wanted;
        // Nobody remembers over a restart what was asked for.
        const std::uint64_t uptime = number_of(status, "uptime_seconds");
        if (uptime < seen_uptime) return json::object{{"done", true}, {"restarted", true}};
        seen_uptime = uptime;
        if (!is_done) line.show(fmt::format("{} %", number_of(status, "scrub_percent")));
        return json::object{{"done", is_done},
                            {"damaged_shards", number_of(status, "scrub_damaged_shards")},
                            // Not by a node of an earlier release.
                            {"is_told", is_known(status, "shards_beyond_repair")},
                            {"waiting", number_of(status, "repair_damaged_shards")},
                            {"lost", number_of(status, "shards_beyond_repair")}};
    };
    const auto done = watch(args, terminal, look);
    if (!done) return report_failure(terminal, done.error());
    if (bool_of(*done, "restarted")) {
        return report_failure(
            terminal, {Code::kUnavailable, "the node was restarted meanwhile: scrub again"});
    }
    const std::uint64_t damaged = number_of(*done, "damaged_shards");
    terminal.out << (args.is_on("json") ? json::serialize(json::object{{"damaged_shards", damaged}})
                                        : outcome_text(*done))
                 << "\n";
    return kExitOk;
}

}  // namespace hamster::cli
