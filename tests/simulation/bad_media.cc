#include "bad_media.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "shards/directory.h"

namespace hamster::simulation {

namespace {

struct SegmentInUse {
    std::string path;
    std::uint64_t bytes = 0;  // without the zeros at its end
};

std::vector<SegmentInUse> segments_in_use(const runtime::sim::Machine& machine) {
    std::vector<SegmentInUse> all;
    for (const std::string& name : machine.durable_names("shards/segments")) {
        const std::string path = "shards/segments/" + name;
        if (!shards::parse_segment_name(name) || machine.size_of(path) == 0) continue;
        const std::size_t last = machine.durable_content(path).value_or("").find_last_not_of('\0');
        if (last != std::string::npos) all.push_back({path, last + 1});
    }
    return all;
}

std::vector<std::string> replaceable_files(const runtime::sim::Machine& machine) {
    std::vector<std::string> names{"hamster.format", "node.key",     "node.crt",
                                   "ca.crt",         "ca.other.crt", "cluster.acquaintances",
                                   "node.told"};
    const bool have_spares = std::ranges::all_of(names, [&](const std::string& name) {
        return machine.durable_content(name).value_or("") ==
               machine.durable_content("spare/" + name).value_or("");
    });
    if (!have_spares) names.clear();
    names.insert(names.end(), {"scrub", "disk.birth", "disk.probe", "reserve", "damaged"});
    return names;
}

}  // namespace

std::string BadMedia::spoil_segments(runtime::sim::Machine& machine) {
    const auto segments = segments_in_use(machine);
    std::string text = "unreadable:";
    for (std::uint64_t n = 1 + random_.below(4); n > 0 && !segments.empty(); --n) {
        const auto& [path, used] = segments[random_.below(segments.size())];
        const std::uint64_t end = chance(80) ? used : machine.size_of(path);
        const std::uint64_t at = chance(20) ? 0 : random_.below(end);
        const std::uint64_t blocks = chance(60) ? 1 : 2 + random_.below(3);
        for (std::uint64_t i = 0; i < blocks; ++i) {
            if (machine.make_unreadable(path, at + i * base::kBlock))
                report_->reached("media.unreadable-segment");
        }
        text += fmt::format(" {} blocks of {} at {};", blocks, path, at);
    }
    return text;
}

std::string BadMedia::cut_segment(runtime::sim::Machine& machine) {
    const auto segments = segments_in_use(machine);
    if (segments.empty()) return "there is no segment to cut";
    const auto& [path, used] = segments[random_.below(segments.size())];
    std::uint64_t size = random_.below(used);
    if (chance(50)) size -= size % base::kBlock;
    machine.cut_file(path, size);
    report_->reached("media.cut-segment");
    return fmt::format("{} is cut to {} bytes", path, size);
}

std::string BadMedia::damage_other_file(runtime::sim::Machine& machine) {
    const auto names = replaceable_files(machine);
    const bool is_index = chance(40);
    const std::string path = is_index ? "shards/index/content" : names[random_.below(names.size())];
    if (machine.size_of(path) == 0) return "there is no " + path + " to damage";
    const std::uint64_t at = random_.below(machine.size_of(path));
    report_->reached(is_index ? "media.index" : "media.small-file");
    if (chance(50)) {
        machine.make_unreadable(path, at);
        return fmt::format("{} is unreadable at {}", path, at);
    }
    machine.cut_file(path, at);
    return fmt::format("{} is cut to {} bytes", path, at);
}

}  // namespace hamster::simulation
