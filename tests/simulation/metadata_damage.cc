#include "metadata_damage.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "clusters/disks.h"

namespace hamster::simulation {

namespace {

std::vector<std::string> files_of_kind(const runtime::sim::Machine& machine,
                                       std::string_view kind) {
    if (kind == "store") return {metadata_file(machine)};
    if (kind == "vote") return {"meta/vote", "meta/vote", "meta/current"};
    if (kind == "note") return {"meta/footing", "meta/lock-time", "meta/in-doubt", "meta/suspect"};
    const std::string dir = kind == "log" ? "meta/log" : "checkpoints";
    std::vector<std::string> paths;
    for (const std::string& name : machine.durable_names(dir)) {
        if (name.ends_with(".wal") || name.ends_with(".checkpoint")) {
            paths.push_back(fmt::format("{}/{}", dir, name));
        }
    }
    return paths;
}

}  // namespace

std::optional<MetadataDamage> damage_metadata(runtime::sim::Machine& machine, runtime::Prng& random,
                                              bool spares_vote) {
    constexpr std::array kKinds = {"log", "log", "log", "store", "checkpoint", "note", "vote"};
    const std::string kind = kKinds[random.below(kKinds.size() - (spares_vote ? 1 : 0))];
    std::vector<std::string> paths = files_of_kind(machine, kind);
    std::erase_if(paths, [&](const std::string& path) { return machine.size_of(path) == 0; });
    if (paths.empty()) return std::nullopt;
    if (kind == "log" && random.below(5) == 0) {
        machine.remove_file(paths.back());
        return MetadataDamage{kind, "gone", paths.back() + " is gone"};
    }
    // The newest files of a log matter most, and the part of them that is in use.
    const bool is_aimed = kind == "log" && random.below(4) != 0;
    if (is_aimed && paths.size() > 2) paths.erase(paths.begin(), paths.end() - 2);
    const std::string& path = paths[random.below(paths.size())];
    std::uint64_t span = machine.size_of(path);
    if (is_aimed) {
        const std::string unused("\0\xff", 2);  // zeros, and the mark at the end
        const std::size_t used =
            machine.durable_content(path).value_or("").find_last_not_of(unused);
        span = std::min(span, used + 3 * base::kBlock);
    }
    const std::uint64_t at = random.below(span);
    const std::string how = random.below(2) == 0 ? "cut" : "unreadable";
    if (how == "cut") {
        machine.cut_file(path, at);
    } else if (!machine.make_unreadable(path, at)) {
        return std::nullopt;
    }
    return MetadataDamage{kind, how, fmt::format("{} is {} at {}", path, how, at)};
}

}  // namespace hamster::simulation
