// Keeps the metadata mirrors and the metadata store on the right disks of a node, as choice.h
// chooses them. It creates missing mirrors, drops surplus ones, moves the store off a full or
// leaving disk, and deletes leftover copies. `DiskSet` calls it on the control loop, one call at a
// time.
#pragma once

#include "disks/set/choice.h"
#include "disks/set/parts.h"

namespace hamster::disks {

class Keeper {
  public:
    explicit Keeper(SetParts* set);

    void want_mirrors(std::uint32_t count) { wanted_ = count; }
    void avoid(Numbers disks) { wishes_.avoided = std::move(disks); }
    [[nodiscard]] std::uint32_t wanted() const;
    [[nodiscard]] std::uint64_t checkpoint_bytes() const { return checkpoint_bytes_; }
    [[nodiscard]] bool store_must_move() const { return !shunned_.empty(); }

    // Chooses the location of the metadata store, and copies it there. The store must be closed.
    runtime::Task<Result<void>> place_store();
    // Creates the chosen mirrors, and only then drops the others. `leaving` is a disk that is being
    // removed, or null.
    runtime::Task<Result<void>> arrange_mirrors(SeatPtr leaving);
    // These two implement the methods of `DiskSet` with the same names.
    runtime::Task<void> tend();
    runtime::Task<Result<void>> remove(Entry entry);

  private:
    runtime::Task<void> measure();
    runtime::Task<Result<void>> make_mirror(SeatPtr seat);
    runtime::Task<Result<void>> renew_record();
    runtime::Task<void> remove_leftovers();
    void watch_store();
    [[nodiscard]] SeatPtr next_store(const SeatPtr& present) const;
    [[nodiscard]] runtime::Time now() const { return set_->process->clock.now(); }

    SetParts* set_;
    Ledger* ledger_;
    Wishes wishes_;
    std::uint32_t wanted_ = 0;  // 0: as the record says
    std::uint64_t checkpoint_bytes_ = 0;
    std::string shunned_;  // the key of a place that the store is to leave
    runtime::Time next_renewal_;
    runtime::Time store_stays_until_;
};

}  // namespace hamster::disks
