#include "disks/set/renewal.h"

#include <utility>

namespace hamster::disks {

using runtime::Task;

namespace {

proto::DiskLabel label_of(const Seat& seat, const proto::SetRecord& record) {
    proto::DiskLabel label;
    label.set_key(seat.key);
    *label.mutable_birth() = seat.birth;
    *label.mutable_record() = record;
    return label;
}

Task<Result<void>> renew_label_file(SeatPtr seat) {
    runtime::Disk* const disk = seat->disk();
    const std::string name(kLabelFile);
    const std::string temporary = name + ".tmp";
    CO_TRY_ASSIGN(auto label, co_await read_label(disk, name));
    const Tally tally = co_await read_tally(seat->label.get());
    if (tally.count == 0 && seat->role == Role::kMirror)
        co_return fail(Code::kIo, "its tally cannot be read");
    auto file = co_await prepare_label(disk, &label, tally);
    if (!file) (void)co_await disk->remove(temporary);
    CO_TRY(file);
    auto done = co_await disk->rename(temporary, name);
    CO_TRY(done);
    seat->label = std::move(*file);
    seat->birth = label.birth();
    done = co_await disk->sync_dir("");
    // A power cut could bring back the old file, without the records that follow.
    if (!done) seat->drive->cut_off("its label cannot be written: " + done.error().context);
    co_return done;
}

}  // namespace

Task<void> renew_label_files(SetParts* set) {
    std::vector<Task<Result<void>>> renewals;
    for (const SeatPtr& seat : set->ledger.seats()) renewals.push_back(renew_label_file(seat));
    (void)co_await runtime::when_all(std::move(renewals));
}

Task<Result<void>> label_fast_dir(SetParts* set, SeatPtr fast) {
    co_return co_await write_label(fast->label.get(), label_of(*fast, set->ledger.record()));
}

}  // namespace hamster::disks
