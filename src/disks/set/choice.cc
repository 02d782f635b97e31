#include "disks/set/choice.h"

#include <algorithm>
#include <tuple>

namespace hamster::disks {
namespace {

// Below what shards leave free, so that only other programs drive a mirror away.
constexpr std::uint64_t kNearlyFullShare = 256;
constexpr std::uint64_t kNearlyFullBytes = 64 << 20;

// Less is better. A new mirror needs twice the space, or the role would move back and forth.
auto rank_of(const Seat& seat, const Wishes& wishes) {
    const bool is_mirror = seat.role == Role::kMirror;
    return std::tuple(!has_room(seat, is_mirror ? 0 : 2 * wishes.mirror_bytes),
                      wishes.avoided.contains(seat.number), seat.drive->device().is_rotational,
                      !is_mirror, seat.number);
}

// The space of a disk changes at any time, so it is asked once.
Seats ranked_seats(const Seats& seats, const Wishes& wishes) {
    std::map<decltype(rank_of(*seats.front(), wishes)), SeatPtr> ranks;
    for (const SeatPtr& seat : seats) ranks[rank_of(*seat, wishes)] = seat;
    Seats ranked;
    ranked.reserve(ranks.size());
    for (const auto& [rank, seat] : ranks) ranked.push_back(seat);
    return ranked;
}

bool lie_together(const SeatPtr& a, const SeatPtr& b) {
    return share_device(a->drive->device(), b->drive->device());
}

}  // namespace

std::uint32_t usual_mirrors(std::size_t disks) {
    if (disks < 5) return 2;
    return disks < 10 ? 3 : 4;
}

bool has_room(const Seat& seat, std::uint64_t bytes) {
    const auto space = seat.disk()->space();
    return space && space->free_bytes >
                        bytes + std::min(space->total_bytes / kNearlyFullShare, kNearlyFullBytes);
}

Seats choose_mirrors(Seats seats, std::size_t count, const Wishes& wishes) {
    seats = ranked_seats(seats, wishes);
    Seats chosen;
    while (chosen.size() < count && !seats.empty()) {
        const auto next = std::ranges::min_element(seats, {}, [&chosen](const SeatPtr& seat) {
            return std::ranges::count_if(
                chosen, [&](const SeatPtr& one) { return lie_together(one, seat); });
        });
        chosen.push_back(*next);
        seats.erase(next);
    }
    return chosen;
}

SeatPtr choose_store(const Seats& seats, const Wishes& wishes) {
    return seats.empty() ? nullptr : ranked_seats(seats, wishes).front();
}

std::vector<Seats> by_device(const Seats& seats) {
    std::vector<Seats> devices;
    for (const SeatPtr& seat : seats) {
        const auto has_it = [&](const Seats& one) { return std::ranges::contains(one, seat); };
        if (std::ranges::none_of(devices, has_it)) devices.push_back(on_device_of(seat, seats));
    }
    std::ranges::stable_sort(devices, std::ranges::greater(),
                             [](const Seats& one) { return one.size(); });
    return devices;
}

std::uint32_t devices_to_spare(const proto::SetRecord& record, const Seats& seats) {
    const auto with = [&](const auto& counted) {
        Seats those = seats;
        std::erase_if(those, [&](const SeatPtr& seat) {
            return !std::ranges::contains(counted, seat->number);
        });
        auto left = std::ssize(those);
        std::uint32_t count = 0;
        for (const Seats& device : by_device(those)) {
            left -= std::ssize(device);
            if (2 * left > counted.size()) ++count;
        }
        return counted.empty() ? UINT32_MAX : count;
    };
    return std::min(with(record.counted()), with(record.counted_before()));
}

}  // namespace hamster::disks
