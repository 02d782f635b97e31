// What the files of this folder share. Control loop.
#pragma once

#include "disks/mirror/mirrored_disk.h"
#include "disks/mirror/resync.h"
#include "disks/set/search.h"

namespace hamster::disks {

struct Absence {
    std::string why;
    bool is_missing = false;
    bool is_unreadable = false;  // it hangs, or its label was not found
};

struct SetParts {
    SetParts(runtime::World* world, runtime::Drives* all, SetOptions given);

    [[nodiscard]] base::DiskId id_of(std::uint32_t number, std::string_view key) const;
    // Null: it is no disk of this node.
    [[nodiscard]] const Entry* entry_of(base::DiskId id) const;
    // Null: it is out of use.
    [[nodiscard]] SeatPtr working(std::string_view key) const;
    [[nodiscard]] std::string new_key() const;
    // Why the disk is at none of these.
    void note_absence(const Entry& entry, const std::vector<Sight>& sights);

    runtime::World* process;
    runtime::Drives* drives;
    const SetOptions options;
    Ledger ledger;
    FanOut fan{&ledger};
    MirroredDisk disk{&ledger, &fan};
    Resync resync{&ledger, &fan, options.is_whole_checkpoint};
    Search search{drives, &options};
    base::NodeId node;
    bool is_starting = true;
    std::map<std::string, Absence> absences;  // by key
    std::vector<UnusedPath> unused;
    SeatPtr fast;
    std::string fast_trouble;
};

// kConflict: another process has it, or a call of this one still hangs there.
runtime::Task<Result<void>> lock_drive(std::shared_ptr<runtime::Drive> drive);
// Of a locked drive. With `fresh` it gets a new label, which has this record.
runtime::Task<Result<SeatPtr>> open_seat(std::shared_ptr<runtime::Drive> drive, Entry entry,
                                         std::optional<proto::SetRecord> fresh);
// For a disk of the record that was found. What may be the newer metadata on it is kept.
runtime::Task<Result<SeatPtr>> seat_again(Sight sight, Entry entry, proto::SetRecord record);

}  // namespace hamster::disks
