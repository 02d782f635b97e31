#include "base/recent_log.h"

#include <fmt/args.h>

#include <algorithm>
#include <deque>
#include <mutex>
#include <type_traits>
#include <utility>

namespace hamster::base {

namespace {

constexpr std::size_t kLongestKeptLine = 1000;  // bytes

// Global, as the log is.
struct KeptLines {
    std::mutex mutex;
    std::deque<std::string> lines;
};

KeptLines& kept_lines() {
    static KeptLines kept;
    return kept;
}

}  // namespace

// The report itself takes care of the alarms that quote other stores.
bool may_name_objects(std::string_view module_name) {
    constexpr std::string_view kKnown[] = {"admin", "alarm",   "cli",  "cluster", "disks",
                                           "kv",    "meta",    "node", "objects", "raft",
                                           "rpc",   "runtime", "s3",   "shards",  "wal"};
    return std::ranges::find(kKnown, module_name) == std::end(kKnown);
}

std::string format_redacted(fmt::string_view format, fmt::format_args args) {
    fmt::dynamic_format_arg_store<fmt::format_context> kept;
    const auto keep = [&kept]<class Value>(Value value) {
        if constexpr (std::is_arithmetic_v<Value>) {
            kept.push_back(value);
        } else {
            kept.push_back(kRedacted);
        }
    };
    for (int i = 0; args.get(i); ++i) fmt::visit_format_arg(keep, args.get(i));
    try {
        return fmt::vformat(format, kept);
    } catch (const fmt::format_error&) {  // it asks for a form that a text does not have
        return {format.begin(), format.end()};
    }
}

void keep_log_line(std::string line) {
    if (line.ends_with('\n')) line.pop_back();
    if (line.size() > kLongestKeptLine) {
        line = line.substr(0, line.rfind(' ', kLongestKeptLine) + 1) + "...";
    }
    KeptLines& kept = kept_lines();
    const std::scoped_lock lock(kept.mutex);
    if (kept.lines.size() == kRecentLogLines) kept.lines.pop_front();
    kept.lines.push_back(std::move(line));
}

std::vector<std::string> recent_log_lines() {
    KeptLines& kept = kept_lines();
    const std::scoped_lock lock(kept.mutex);
    return {kept.lines.begin(), kept.lines.end()};
}

}  // namespace hamster::base
