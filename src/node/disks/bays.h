// Takes the disks of a node into use and out of it, and tries those again that are out. The only
// disk of a node never goes out of use. Control loop. docs/internals/disks.md
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "node/disks/metadata_scrub.h"
#include "node/disks/open_disk.h"
#include "node/disks/read_only_disk.h"
#include "runtime/deputy.h"

namespace hamster::objects {
class DataPath;
}  // namespace hamster::objects

namespace hamster::node {

// The place of one disk, whatever becomes of it.
struct Bay {
    // kReadOnly counts as out of use, except that the shards are read.
    enum class State : std::uint8_t { kOpening, kInUse, kClosing, kOut, kTried, kReadOnly };
    disks::Member member;  // as the set said last; without its drive, which must be let go
    State state = State::kOut;
    std::shared_ptr<OpenDisk> disk;  // null while kOut, kTried and kReadOnly
    std::shared_ptr<ReadOnlyDisk> read_only;
    runtime::Time since;  // in use, or not
    // For -rebuild-after. It stays through a return that does not last.
    std::optional<runtime::Time> out_since;
    runtime::Time retry_at;
    std::uint32_t failures = 0;  // how often it has gone out of use lately
    std::optional<Error> open_error;

    [[nodiscard]] bool is_in_use() const { return state == State::kInUse; }
    [[nodiscard]] bool is_out() const { return !is_in_use() && state != State::kOpening; }
    // "d3 (/mnt/c, /dev/sdc, serial X)"
    [[nodiscard]] std::string text() const;
};
using BayPtr = std::shared_ptr<Bay>;

class Bays {
  public:
    // The pointers outlive it.
    Bays(runtime::World* control, jobs::Runner* runner, const Options* options,
         base::Metrics* metrics);

    // A start calls these three in this order. The first comes before the metadata is opened.
    runtime::Task<void> prepare(base::NodeId node);
    // Fails if no disk opens. It does not wait for a few that take long.
    runtime::Task<Result<void>> open(meta::Replica* metadata, objects::DataPath* data_path);
    // After Reconciler::start().
    void start(reconcile::Reconciler* reconciler);

    [[nodiscard]] bool has_started() const { return reconciler_ != nullptr; }

    // And a stop these: at once, after the data path, and after the metadata.
    void end();
    runtime::Task<void> stop_stores();
    runtime::Task<void> stop();

    // As Reserve::make_room_for_log(). Nullopt: on each mirror.
    runtime::Task<bool> make_room(std::optional<base::DiskId> disk);
    // Takes note of what has changed in the set.
    void follow_set();
    // Until it is in use; or out, and the error says why.
    runtime::Task<Result<void>> wait_for(BayPtr bay);
    runtime::Task<Result<void>> retry_now(BayPtr bay);

    [[nodiscard]] const std::map<std::uint32_t, BayPtr>& all() const { return bays_; }  // by number
    [[nodiscard]] std::vector<BayPtr> in_use() const;
    [[nodiscard]] BayPtr find(const base::DiskId& disk) const;  // may be null
    // It has been in use for long enough to get shards again.
    [[nodiscard]] bool has_proved_itself(const Bay& bay) const;
    // The drive of the metadata store is cut off.
    [[nodiscard]] bool has_lost_store() const;
    // Of new blobs.
    [[nodiscard]] std::uint32_t parity() const { return parity_; }
    void read_parity();
    [[nodiscard]] const MetadataScrub& metadata_scrub() const { return metadata_scrub_; }

  private:
    jobs::Step look();
    jobs::Step tend_mirrors();
    void take_out_the_failed();
    void instruct_deputy();
    void ask_for_reopening();
    void share_out();
    void watch_fast_dir();
    void begin_opening(const BayPtr& bay, const disks::Member& member);
    runtime::Task<void> open_one(BayPtr bay);
    void start_one(const BayPtr& bay);
    runtime::Task<void> close_one(BayPtr bay);
    void note_out(Bay* bay);
    runtime::Task<void> try_again(BayPtr bay);
    disks::Watch::Links links_of(base::DiskId disk);
    [[nodiscard]] runtime::Time now() const { return control_->clock.now(); }

    // bays_read_only.cc
    [[nodiscard]] std::shared_ptr<runtime::Drive> host_for_index() const;
    runtime::Task<void> open_read_only(BayPtr bay);
    runtime::Task<void> check_read_only(BayPtr bay);
    void follow_read_only(const std::vector<disks::Member>& members);
    runtime::Task<void> close_read_only(BayPtr bay);

    runtime::World* control_;
    jobs::Runner* runner_;
    const Options* options_;
    base::Metrics* metrics_;
    disks::DiskSet* set_;  // may be null
    meta::Replica* metadata_ = nullptr;
    objects::DataPath* data_path_ = nullptr;
    reconcile::Reconciler* reconciler_ = nullptr;
    std::map<std::uint32_t, BayPtr> bays_;
    std::shared_ptr<runtime::Drive> fast_;  // these three: null without a fast directory
    std::unique_ptr<runtime::World> fast_world_;
    std::unique_ptr<disks::Watch> fast_watch_;
    std::unique_ptr<runtime::Deputy> deputy_ = runtime::Deputy::make();
    std::uint32_t parity_ = 0;
    std::size_t shared_among_ = 0;
    runtime::Time started_;
    std::vector<base::DiskId> made_;  // they have a store, and the set is to note that
    runtime::Semaphore one_record_{1};
    MetadataScrub metadata_scrub_;
    runtime::Gate changes_;
    jobs::Group jobs_;
};

}  // namespace hamster::node
