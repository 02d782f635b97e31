#include "disks/mirror/best_copy.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/summed.h"
#include "disks/mirror/log_merge.h"
#include "disks/mirror/reach.h"
#include "wal/format.h"
#include "wal/patient_read.h"

namespace hamster::disks {

using runtime::Task;

namespace {

// More is better. Whatever was acknowledged lies in the groups from the beginning without a gap.
struct LogWorth {
    std::uint64_t end = 0;
    bool has_trailer = false;
    std::uint64_t size = 0;
    std::uint64_t receipt = 0;
    bool has_end_mark = false;
    auto operator<=>(const LogWorth&) const = default;
};

LogWorth worth_of(base::Bytes file, std::uint64_t seed) {
    file = file.first(file.size() / base::kBlock * base::kBlock);
    LogWorth worth{.end = base::kBlock, .size = file.size()};
    while (worth.end < file.size()) {
        const base::Bytes rest = file.subspan(worth.end);
        const auto group = wal::parse_group_header(rest, seed, worth.end);
        if (!group || group->bytes > rest.size() ||
            !wal::parse_group(*group, rest, seed, worth.end, [](const wal::Record&) {})) {
            worth.has_trailer = wal::is_trailer(rest, seed, worth.end);
            break;
        }
        worth.end += group->padded();
    }
    worth.receipt = wal::parse_receipt(file.last(base::kBlock), seed, file.size() - base::kBlock);
    worth.has_end_mark = file.back() != std::byte{0};
    return worth;
}

Task<SeatPtr> best_log_file(Seats mirrors, std::string path) {
    SeatPtr best = mirrors.front();
    LogWorth most;
    std::optional<wal::FileHeader> known;
    for (const SeatPtr& seat : mirrors) {
        const auto content =
            co_await wal::read_file_patiently(seat->disk(), path, kMostLogFileBytes);
        if (!content || content->size() < base::kBlock) continue;
        const base::Bytes bytes = base::as_bytes(*content);
        const auto header = wal::decode_file_header(bytes.first(base::kBlock));
        if (!header || (known && *known != *header)) continue;  // or it is of another log
        known = *header;
        const LogWorth worth = worth_of(bytes, header->seed());
        if (worth <= most) continue;
        most = worth;
        best = seat;
    }
    co_return best;
}

Task<SeatPtr> best_small_file(Seats mirrors, std::string path, Tally tally) {
    const auto expected = tally.sums.find(sum_of(path));
    SeatPtr readable;
    for (const SeatPtr& seat : mirrors) {
        const auto content =
            co_await wal::read_file_patiently(seat->disk(), path, kMostSmallFileBytes);
        if (!content) continue;
        if (!readable) readable = seat;
        const std::uint64_t sum = sum_of(*content);
        const bool is_first = seat == mirrors.front();
        // The first one may be in the middle of a rename. The others may be out of date.
        if (is_first && std::ranges::contains(std::views::values(tally.sums), sum)) co_return seat;
        const bool is_known = expected != tally.sums.end();
        if (is_known && sum == expected->second) co_return seat;
        if ((is_first || !is_known) && base::without_sum(*content)) co_return seat;
    }
    co_return (readable && is_kept_for_people(path)) ? readable : mirrors.front();
}

}  // namespace

bool is_tallied(std::string_view path) {
    return reach_of(path) == Reach::kAll || parent_of(path) == "meta";
}

Task<SeatPtr> best_copy(Seats mirrors, std::string path, Tally tally, CheckpointCheck is_whole) {
    if (is_log_file(path)) co_return co_await best_log_file(mirrors, path);
    if (!is_of_checkpoint(path))
        co_return co_await best_small_file(mirrors, path, std::move(tally));
    for (std::size_t i = 0; is_whole && i < mirrors.size(); ++i) {
        const bool is_good = co_await is_whole(mirrors[i]->disk(), path);
        if (is_good) co_return mirrors[i];
    }
    co_return mirrors.front();
}

}  // namespace hamster::disks
