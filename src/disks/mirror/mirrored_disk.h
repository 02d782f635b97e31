// The disks of a node as one data directory. Each path goes where reach.h says. Control loop.
#pragma once

#include "disks/mirror/fan_out.h"

namespace hamster::disks {

// It describes its own inode (cluster/membership/copy_files.h), which differs from disk to disk.
// So the record has one that stands for all.
inline constexpr std::string_view kBirthOfNode = "disk.birth";

class MirroredDisk final : public runtime::Disk {
  public:
    MirroredDisk(Ledger* ledger, FanOut* fan) : ledger_(ledger), fan_(fan) {}

    // Before the first use, and while the store is closed.
    void place_store(SeatPtr seat) { store_ = std::move(seat); }
    [[nodiscard]] const SeatPtr& store() const { return store_; }
    // Until this, the record names the old place: if the store cannot be rebuilt, all depends on
    // the return of that disk.
    runtime::Task<Result<void>> confirm_store();

    runtime::Task<Result<std::unique_ptr<runtime::File>>> open(std::string path,
                                                               Mode mode) override;
    runtime::Task<Result<void>> remove(std::string path) override;
    runtime::Task<Result<void>> rename(std::string from, std::string to) override;
    runtime::Task<Result<void>> make_dir(std::string path) override;
    runtime::Task<Result<void>> sync_dir(std::string path) override;
    runtime::Task<Result<std::vector<std::string>>> list(std::string path) override;
    runtime::Task<Result<runtime::Inode>> inode(std::string path) override;
    runtime::Task<Result<void>> set_tag(std::string path, std::string tag) override;
    Result<void> lock(std::string path) override { return first()->disk()->lock(std::move(path)); }
    Result<runtime::DiskSpace> space() override;
    bool copies_on_write() override { return first()->disk()->copies_on_write(); }
    runtime::Task<Result<void>> settle_space() override;
    std::uint64_t durable_writes() override { return store_->disk()->durable_writes(); }
    std::uint64_t errors() override { return store_->disk()->errors(); }
    std::string real_path(std::string_view path) override {
        return holder_of(path)->disk()->real_path(path);
    }
    std::shared_ptr<runtime::Drive> drive_of(std::string_view path) override {
        return holder_of(path)->drive;
    }

  private:
    [[nodiscard]] SeatPtr first() const;
    [[nodiscard]] SeatPtr holder_of(std::string_view path) const;
    // One at a time, so that all disks see them in the same order. `note` is called on success.
    runtime::Task<Result<void>> change_names(Role role, FanOut::Step step,
                                             std::function<void()> note);
    runtime::Task<Result<void>> open_copies(std::shared_ptr<OpenCopies> open, Mode mode);
    runtime::Task<Result<void>> make_store_dir(std::string path);

    Ledger* ledger_;
    FanOut* fan_;
    SeatPtr store_;
    runtime::Semaphore one_name_{1};
    // Of names that lie on all disks. Only they make a sync of the top directory wait for all.
    std::uint64_t identity_changes_ = 0;
    std::uint64_t identity_synced_ = 0;
};

}  // namespace hamster::disks
