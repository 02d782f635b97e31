// Which disks get the mirrors and the store, and what that survives. It does no I/O.
#pragma once

#include "disks/mirror/ledger.h"

namespace hamster::disks {

struct Wishes {
    Numbers avoided;
    std::uint64_t mirror_bytes = 0;  // what a mirror holds
};

// m + 1 of the profile that a new store with so many disks gets.
std::uint32_t usual_mirrors(std::size_t disks);
// Whether it can take so many bytes, and is not nearly full then.
bool has_room(const Seat& seat, std::uint64_t bytes);
// On as many devices as there are. Then: with room, not avoided, SSDs, those that are mirrors.
Seats choose_mirrors(Seats seats, std::size_t count, const Wishes& wishes);
// Null if there are no seats.
SeatPtr choose_store(const Seats& seats, const Wishes& wishes);
// The disks of each device, the one with the most first.
std::vector<Seats> by_device(const Seats& seats);
// So many devices, whichever they are, may be missing at the next start.
std::uint32_t devices_to_spare(const proto::SetRecord& record, const Seats& seats);

}  // namespace hamster::disks
