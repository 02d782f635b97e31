#include "shards/directory.h"

#include <fmt/format.h>

namespace hamster::shards {

namespace {
constexpr std::string_view kSmallSuffix = ".small";
constexpr std::string_view kLargeSuffix = ".large";
}  // namespace

std::string segment_path(const std::string& dir, std::uint32_t id, Lane lane) {
    return fmt::format("{}/{:08x}{}", dir, id, lane == Lane::kSmall ? kSmallSuffix : kLargeSuffix);
}

std::optional<SegmentName> parse_segment_name(std::string_view name) {
    SegmentName out;
    if (name.ends_with(kSmallSuffix)) {
        out.lane = Lane::kSmall;
    } else if (name.ends_with(kLargeSuffix)) {
        out.lane = Lane::kLarge;
    } else {
        return std::nullopt;
    }
    static_assert(kSmallSuffix.size() == kLargeSuffix.size());
    name.remove_suffix(kSmallSuffix.size());
    if (name.size() != 8) return std::nullopt;
    for (const char c : name) {
        const bool digit = c >= '0' && c <= '9';
        if (!digit && (c < 'a' || c > 'f')) return std::nullopt;
        out.id = out.id * 16 + static_cast<std::uint32_t>(digit ? c - '0' : c - 'a' + 10);
    }
    return out;
}

runtime::Task<Result<void>> Directory::sync() {
    auto synced = co_await world_->disk.sync_dir(path_);
    if (!synced) ++failures_;
    co_return synced;
}

}  // namespace hamster::shards
