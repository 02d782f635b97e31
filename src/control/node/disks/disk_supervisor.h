// The disk supervisor of a node. It opens each disk's shard store and hands it to the data path and
// the reconciler (repair and garbage collection), takes a disk out of use when it fails or hangs,
// and retries such disks with backoff. A disk that only refuses writes keeps serving reads. A
// node's only disk is never taken out of use.
//
// It follows disks::DiskSet, which finds the disks by their label files and mirrors the metadata on
// some of them. A `Member` is one disk of that set, and a `Drive` is its open handle, whose calls
// all fail once it is "cut off". Runs on the control event loop. See docs/internals/disks.md.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "node/disks/metadata_scrub.h"
#include "node/disks/open_disk.h"
#include "node/disks/read_only_disk.h"
#include "runtime/hang_watchdog.h"

namespace hamster::objects {
class DataPath;
}  // namespace hamster::objects

namespace hamster::node {

// The supervisor's record of one disk, which persists while the disk goes in and out of use.
struct SupervisedDisk {
    // kOut means out of use. kTried means that a retry is under way. kReadOnly counts as out of
    // use, but its shards are read.
    enum class State : std::uint8_t { kOpening, kInUse, kClosing, kOut, kTried, kReadOnly };
    // its last state in the DiskSet; without the Drive, so that can be closed
    disks::Member member;
    State state = State::kOut;
    std::shared_ptr<OpenDisk> disk;  // null while kOut, kTried and kReadOnly
    std::shared_ptr<ReadOnlyDisk> read_only;
    runtime::Time since;  // when it last went into or out of use
    // For -rebuild-after. It is not reset if the disk comes back only briefly.
    std::optional<runtime::Time> out_since;
    runtime::Time retry_at;
    std::uint32_t failures = 0;  // how often it has gone out of use lately
    std::optional<Error> open_error;

    [[nodiscard]] bool is_in_use() const { return state == State::kInUse; }
    [[nodiscard]] bool is_out() const { return !is_in_use() && state != State::kOpening; }
    // Describes the disk for people, as in "d3 (/mnt/c, /dev/sdc, serial X)".
    [[nodiscard]] std::string text() const;
};
using SupervisedDiskPtr = std::shared_ptr<SupervisedDisk>;

class DiskSupervisor {
  public:
    // The pointers outlive it. `stores` is final when prepare() is called.
    DiskSupervisor(runtime::World* control, jobs::Runner* runner, const Options* options,
                   const StoreOptions* stores, base::Metrics* metrics);

    // A start calls the next three in this order. Call prepare() before the metadata is opened.
    runtime::Task<void> prepare(base::NodeId node);
    // Fails if no disk opens. It does not wait for slow disks if parity can cover for them.
    runtime::Task<Result<void>> open(meta::Replica* metadata, objects::DataPath* data_path);
    // Call it after Reconciler::start().
    void start(reconcile::Reconciler* reconciler);

    [[nodiscard]] bool has_started() const { return reconciler_ != nullptr; }

    // A shutdown calls end() first, stop_stores() after the data path has stopped, and stop() after
    // the metadata has.
    void end();
    runtime::Task<void> stop_stores();
    runtime::Task<void> stop();

    // Calls SpaceReserve::make_room_for_log() on `disk`, or with nullopt on each disk that holds
    // metadata. Returns true if the write to the Raft log is worth a retry.
    runtime::Task<bool> make_room(std::optional<base::DiskId> disk);
    // Makes the shard stores of the disks that hold metadata leave so much more free, for the
    // metadata that restoring a bucket to a past moment writes.
    void keep_for_restores(std::uint64_t bytes);
    // Whether the node has several disks, and one of them accepts shards.
    [[nodiscard]] bool has_other_room() const;
    // Opens and closes disks to match the present members of the disk set.
    void sync_with_set();
    // Waits until the disk is in use. Fails with the reason if it stays out of use or takes too
    // long.
    runtime::Task<Result<void>> wait_for(SupervisedDiskPtr supervised);
    // Retries a disk that is out of use without its backoff, and then waits like wait_for().
    runtime::Task<Result<void>> retry_now(SupervisedDiskPtr supervised);

    [[nodiscard]] const std::map<std::uint32_t, SupervisedDiskPtr>& all() const {
        return disks_;
    }  // by the number of the disk
    [[nodiscard]] std::vector<SupervisedDiskPtr> in_use() const;
    [[nodiscard]] SupervisedDiskPtr find(const base::DiskId& disk) const;  // may be null
    // Whether the disk has been back in use for long enough to get shards again.
    [[nodiscard]] bool has_passed_probation(const SupervisedDisk& supervised) const;
    // Whether the disk that holds the metadata store has been taken out of use.
    [[nodiscard]] bool has_lost_store() const;
    // The number of parity shards of new blobs.
    [[nodiscard]] std::uint32_t parity() const { return parity_; }
    // Updates parity() from the metadata, and with it the number of disks that mirror the metadata.
    void read_parity();
    // Null unless a fast directory is in use.
    [[nodiscard]] const disks::HealthMonitor* fast_watch() const { return fast_watch_.get(); }
    [[nodiscard]] const MetadataScrub& metadata_scrub() const { return metadata_scrub_; }

  private:
    // One step of the job that polls the disks.
    jobs::Step poll();
    jobs::Step maintain_mirrors();
    void take_out_failed_disks();
    // Tells `hang_watchdog_` which disk holds the metadata store, and which others are in use.
    void update_hang_watchdog();
    // Requests that the node be reopened if its metadata must move, or has had an I/O error.
    void ask_for_reopening();
    void divide_budgets();
    [[nodiscard]] bool has_metadata(const SupervisedDisk& supervised) const;
    void leave_for_metadata(const SupervisedDisk& supervised) const;
    void watch_fast_dir();
    void begin_opening(const SupervisedDiskPtr& supervised, const disks::Member& member);
    runtime::Task<void> open_one(SupervisedDiskPtr supervised);
    void start_one(const SupervisedDiskPtr& supervised);
    runtime::Task<void> close_one(SupervisedDiskPtr supervised);
    void mark_out_of_use(SupervisedDisk* supervised);
    runtime::Task<void> try_again(SupervisedDiskPtr supervised);
    disks::HealthMonitor::Links links_of(base::DiskId disk);
    [[nodiscard]] runtime::Time now() const { return control_->clock.now(); }

    // disk_supervisor_read_only.cc
    [[nodiscard]] std::shared_ptr<runtime::Drive> host_for_index() const;
    runtime::Task<void> open_read_only(SupervisedDiskPtr supervised);
    runtime::Task<void> check_read_only(SupervisedDiskPtr supervised);
    void sync_read_only(const std::vector<disks::Member>& members);
    runtime::Task<void> close_read_only(SupervisedDiskPtr supervised);

    runtime::World* control_;
    jobs::Runner* runner_;
    const Options* options_;
    const StoreOptions* stores_;
    base::Metrics* metrics_;
    disks::DiskSet* set_;  // may be null
    meta::Replica* metadata_ = nullptr;
    objects::DataPath* data_path_ = nullptr;
    reconcile::Reconciler* reconciler_ = nullptr;
    std::map<std::uint32_t, SupervisedDiskPtr> disks_;
    // the fast directory (-fast-dir), on an SSD; without one, these three are null
    std::shared_ptr<runtime::Drive> fast_;
    std::unique_ptr<runtime::World> fast_world_;
    std::unique_ptr<disks::HealthMonitor> fast_watch_;
    std::unique_ptr<runtime::HangWatchdog> hang_watchdog_ = runtime::HangWatchdog::make();
    std::uint32_t parity_ = 0;
    // The number of disks among which the node's budgets for shard stores were last divided.
    std::size_t shared_among_ = 0;
    std::uint64_t kept_for_restores_ = 0;
    runtime::Time started_;
    std::vector<base::DiskId> made_;  // disks with a new shard store that the set has yet to record
    // Lets one task at a time record `made_` in the set.
    runtime::Semaphore one_record_{1};
    MetadataScrub metadata_scrub_;
    runtime::Gate changes_;
    jobs::Group jobs_;
};

}  // namespace hamster::node
