#include "disks/disk_set.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "disks/mirror/mirror_scrub.h"
#include "disks/set/enrollment.h"
#include "disks/set/former_disks.h"
#include "disks/set/label_renewal.h"
#include "disks/set/mirror_maintainer.h"
#include "disks/set/read_only.h"
#include "disks/set/start.h"
#include "proto/cluster.pb.h"

namespace hamster::disks {

using proto::SetRecord;
using runtime::Task;

namespace {

// `set_` is the state that this module shares (set/set_state.h). An `Entry` is one disk in the set
// record, and its key is the random id in that disk's label. An `AttachedDisk` is an open disk, and
// `fan` writes to all mirrors at once.
std::unexpected<Error> no_such_disk() {
    return fail(Code::kNotFound, "this node has no such disk");
}

class DiskSetImpl final : public DiskSet {
  public:
    DiskSetImpl(runtime::World* process, runtime::Drives* drives, SetOptions options)
        : set_(process, drives, std::move(options)),
          world_{process->executor, process->clock,   process->random,
                 set_.disk,         process->network, process->pool} {}

    Task<Result<void>> start();

    runtime::World* world() override { return &world_; }
    void set_node(base::NodeId node) override { set_.node = node; }
    [[nodiscard]] bool has_labels() const override { return set_.quorum.has_labels(); }
    [[nodiscard]] std::vector<Member> members() const override;
    [[nodiscard]] std::vector<UnusedPath> unused_paths() const override;
    [[nodiscard]] std::shared_ptr<runtime::Drive> fast_drive() const override {
        return set_.fast ? set_.fast->drive : nullptr;
    }
    [[nodiscard]] proto::MirrorHealth health(bool can_rebuild_store) const override;
    [[nodiscard]] std::uint64_t space_for_metadata(base::DiskId disk) const override;
    [[nodiscard]] std::uint64_t checkpoint_bytes() const override {
        return maintainer_.checkpoint_bytes();
    }

    Task<Result<Member>> add(NewDisk disk) override;
    Task<Result<void>> mark_ready(std::vector<base::DiskId> disks) override;
    Task<Result<void>> remove(base::DiskId disk) override;
    void take_out(base::DiskId disk, std::string why) override;
    Task<Result<Member>> retry(base::DiskId disk) override;
    Task<FormerDisks> find_former_disks(std::set<std::string> paths,
                                        MachineSearch search) override {
        FormerDisks former = co_await disks::find_former_disks(&set_, std::move(paths), search);
        std::vector<Member> failed = members();
        std::erase_if(failed, [](const Member& one) { return !one.may_be_read_only; });
        for (const Member& member : failed) {
            auto disk = co_await find_history_on_failed_disk(&set_, member);
            if (disk) former.found.push_back(std::move(*disk));
        }
        co_return former;
    }
    Task<void> record_stop() override;
    Task<std::shared_ptr<runtime::Drive>> open_read_only(base::DiskId disk) override {
        const Entry* const entry = set_.entry_of(disk);
        if (entry == nullptr || set_.working(entry->key())) co_return nullptr;
        co_return co_await find_read_only(&set_, *entry);
    }

    void want_mirrors(std::uint32_t count) override { maintainer_.want_mirrors(count); }
    void avoid(std::vector<base::DiskId> disks) override;
    Task<void> maintain() override;
    Task<void> cache_essential_files() override { return scrub_.cache_essential_files(); }
    Task<Result<ScrubFindings>> scrub() override;
    std::string take_unreadable_checkpoint() override {
        return set_.resync.take_unreadable_checkpoint();
    }
    void interrupt() override { set_.resync.set_interrupted(true); }
    [[nodiscard]] bool must_reopen() const override;
    Task<Result<void>> reopen() override;
    [[nodiscard]] bool may_be_stale() const override { return record().may_be_stale(); }
    Task<Result<void>> clear_stale_flag() override;

  private:
    [[nodiscard]] const SetRecord& record() const { return set_.quorum.record(); }
    [[nodiscard]] Member member_of(const Entry& entry) const;
    [[nodiscard]] Result<Member> member_with(std::string_view key) const;
    Task<Result<void>> place_store();

    SetState set_;
    MirrorMaintainer maintainer_{&set_};
    MirrorScrub scrub_{&set_.quorum, &set_.fan, &set_.resync};
    runtime::World world_;
    // Locks: `maintenance_lock_` for maintenance, the scrub and removals; `membership_lock_` for
    // changes to the set of disks. Where both are needed, `maintenance_lock_` is taken first.
    runtime::Semaphore maintenance_lock_{1};
    runtime::Semaphore membership_lock_{1};
};

Task<Result<void>> DiskSetImpl::start() {
    auto done = co_await start_set(&set_);
    if (!done || set_.options.only_checks) co_return done;
    if (!set_.options.fast_dir.empty()) {
        const auto attached = co_await attach_fast_dir(&set_);
        if (!attached) {
            set_.fast_trouble = attached.error().context;
            LOG_WARN("disks", "the fast directory {} is not used: {}", set_.options.fast_dir,
                     set_.fast_trouble);
        }
    }
    if (has_labels()) {
        // The key of the fast directory is the id of the set. So the store was there and must be
        // rebuilt from the mirrors, which are compared first.
        if (!set_.fast && record().store_key() == record().set_id())
            done = co_await set_.resync.scrub();
        // A new node gets its mirrors before it writes its first file.
        if (done && set_.node.is_zero()) (void)co_await maintainer_.arrange_mirrors(nullptr);
        if (done) done = co_await place_store();
    }
    set_.is_starting = false;
    co_return done;
}

// A fast directory that has failed is not tried again in this process, because each failure pauses
// the node.
Task<Result<void>> DiskSetImpl::place_store() {
    auto placed = co_await maintainer_.place_store();
    if (set_.fast && !set_.fast->works()) {
        set_.fast_trouble = set_.fast->drive->why_cut_off() + ". The next start tries it again";
        set_.fast.reset();
    }
    co_return placed;
}

Member DiskSetImpl::member_of(const Entry& entry) const {
    Member member;
    member.id = set_.id_of(entry.number(), entry.key());
    member.number = entry.number();
    member.path = entry.path();
    member.device.name = entry.device();
    member.device.serial = entry.serial();
    member.device.model = entry.model();
    member.device.is_rotational = entry.is_rotational();
    member.device.is_system = entry.is_system();
    member.shares_with = entry.shares_with();
    member.replaces = base::DiskId::from_bytes(entry.replaces()).value_or(base::DiskId{});
    member.is_new = entry.is_new();
    member.is_unnamed = !std::ranges::contains(set_.options.paths, entry.path());
    const AttachedDiskPtr attached_disk = set_.quorum.attached_disk_with(entry.key());
    const auto absence = set_.absences.find(entry.key());
    if (attached_disk && attached_disk->works()) {
        member.drive = attached_disk->drive;
        member.device = attached_disk->drive->device();
        member.is_mirror = attached_disk->role == Role::kMirror &&
                           std::ranges::contains(record().mirrors(), attached_disk->number);
        member.has_store = attached_disk == set_.disk.store();
    } else if (attached_disk) {
        member.why_out = attached_disk->drive->why_cut_off();
        member.may_be_read_only = attached_disk->has_failed_to_write;
    } else if (absence != set_.absences.end()) {
        member.why_out = absence->second.why;
        member.is_missing = absence->second.is_missing;
        member.may_be_read_only = !member.is_missing && !absence->second.is_unreadable;
    }
    return member;
}

Result<Member> DiskSetImpl::member_with(std::string_view key) const {
    const Entry* const entry = entry_with(record(), key);
    if (entry == nullptr) return no_such_disk();
    Member member = member_of(*entry);
    if (member.drive) return member;
    return fail(member.is_missing ? Code::kNotFound : Code::kIo, member.why_out);
}

std::vector<Member> DiskSetImpl::members() const {
    std::vector<Member> all;
    for (const Entry& entry : record().disks()) all.push_back(member_of(entry));
    return all;
}

std::vector<UnusedPath> DiskSetImpl::unused_paths() const {
    std::vector<UnusedPath> paths = set_.unused;
    std::erase_if(paths, [this](const UnusedPath& one) {
        return std::ranges::contains(record().disks(), one.path, &Entry::path);
    });
    return paths;
}

proto::MirrorHealth DiskSetImpl::health(bool can_rebuild_store) const {
    const AttachedDisks attached_disks = set_.quorum.attached_disks();
    AttachedDisks mirrors = set_.quorum.attached_disks(Role::kMirror);
    std::erase_if(mirrors, [this](const AttachedDiskPtr& attached_disk) {
        return !std::ranges::contains(record().mirrors(), attached_disk->number);
    });
    proto::MirrorHealth out;
    out.set_wants_own_devices(!record().allows_same_device());
    out.set_wanted(
        std::min(maintainer_.wanted(), static_cast<std::uint32_t>(record().disks_size())));
    out.set_current(static_cast<std::uint32_t>(mirrors.size()));
    if (can_rebuild_store && !mirrors.empty())
        out.set_survives(static_cast<std::uint32_t>(by_device(mirrors).size() - 1));
    out.set_starts_without(std::min(out.survives(), devices_to_spare(record(), attached_disks)));
    out.set_fast_dir(set_.options.fast_dir);
    out.set_fast_dir_trouble(set_.fast ? set_.fast->drive->why_cut_off() : set_.fast_trouble);
    if (set_.fast && set_.fast->works() && set_.fast != set_.disk.store()) {
        out.set_fast_dir_trouble(
            "it was too full for the metadata store. Make room, and start the node again");
    }
    if (const auto& failure = set_.quorum.failure()) {
        out.set_trouble(failure->context);
    } else if (out.current() < out.wanted()) {
        if (attached_disks.size() < out.wanted()) out.set_trouble("too few disks work");
        for (const AttachedDiskPtr& attached_disk : attached_disks) {
            if (attached_disk->role == Role::kMirror || attached_disk->trouble.empty()) continue;
            out.set_trouble(attached_disk->drive->path() + ": " + attached_disk->trouble);
        }
    } else if (!can_rebuild_store && has_labels()) {
        out.set_trouble(
            "the metadata has no checkpoint yet, so it depends on the disk with its store");
    }
    return out;
}

std::uint64_t DiskSetImpl::space_for_metadata(base::DiskId disk) const {
    const Entry* const entry = set_.entry_of(disk);
    if (entry == nullptr) return 0;
    const Member member = member_of(*entry);
    return space_for_roles(checkpoint_bytes(), member.is_mirror, member.has_store);
}

Task<Result<Member>> DiskSetImpl::add(NewDisk disk) {
    co_await membership_lock_.acquire(1);
    const auto key = co_await add_disk(&set_, std::move(disk));
    membership_lock_.release(1);
    CO_TRY(key);
    co_return member_with(*key);
}

Task<Result<void>> DiskSetImpl::mark_ready(std::vector<base::DiskId> disks) {
    const auto is_meant = [&](const Entry& entry) {
        return entry.is_new() &&
               std::ranges::contains(disks, set_.id_of(entry.number(), entry.key()));
    };
    if (std::ranges::none_of(record().disks(), is_meant)) co_return Result<void>{};
    DiskQuorum::Change how = [&is_meant](SetRecord* next) {
        for (Entry& entry : *next->mutable_disks()) {
            if (is_meant(entry)) entry.set_is_new(false);
        }
    };
    co_return co_await set_.quorum.change(std::move(how));
}

Task<Result<void>> DiskSetImpl::remove(base::DiskId disk) {
    co_await maintenance_lock_.acquire(1);
    co_await membership_lock_.acquire(1);
    Result<void> done;
    if (const Entry* const entry = set_.entry_of(disk)) done = co_await maintainer_.remove(*entry);
    membership_lock_.release(1);
    maintenance_lock_.release(1);
    co_return done;
}

void DiskSetImpl::take_out(base::DiskId disk, std::string why) {
    const Entry* const entry = set_.entry_of(disk);
    if (entry == nullptr || !has_labels()) return;
    const AttachedDiskPtr attached_disk = set_.quorum.attached_disk_with(entry->key());
    if (!attached_disk) return;
    const bool may_hang = !attached_disk->works() ||
                          attached_disk->drive->stuck_for() >= set_.options.hang_limit / 10;
    if (attached_disk->works()) attached_disk->drive->cut_off(std::move(why));
    // Close all files on the disk, so that the operator can unmount it.
    set_.absences[attached_disk->key] = {attached_disk->drive->why_cut_off(), false,
                                         may_hang && !attached_disk->has_failed_to_write};
    set_.quorum.detach(attached_disk->key);
    set_.fan.close_stale();
}

Task<Result<Member>> DiskSetImpl::retry(base::DiskId disk) {
    if (set_.entry_of(disk) == nullptr) co_return no_such_disk();
    const Entry entry = *set_.entry_of(disk);
    if (set_.working(entry.key())) co_return member_with(entry.key());
    take_out(disk, "");
    std::set<std::string> paths(set_.options.paths.begin(), set_.options.paths.end());
    for (const Entry& one : record().disks()) {
        if (!one.is_elsewhere()) paths.insert(one.path());
    }
    for (const AttachedDiskPtr& attached_disk : set_.quorum.attached_disks())
        paths.erase(attached_disk->drive->path());
    const auto is_it = [&](const ScannedPath& scanned) {
        const Entry* const found = identify(scanned, record(), set_.node);
        return found != nullptr && found->key() == entry.key();
    };
    // Scan the disk's last known path first, because the other paths may hang.
    auto scanned_paths =
        co_await set_.search.scan_paths(std::vector(paths.erase(entry.path()), entry.path()));
    if (std::ranges::none_of(scanned_paths, is_it)) {
        set_.record_absence(entry, scanned_paths);
        scanned_paths = co_await set_.search.scan_paths(std::vector(paths.begin(), paths.end()));
    }
    co_await membership_lock_.acquire(1);
    const auto found = std::ranges::find_if(scanned_paths, is_it);
    Result<void> done;
    if (found != scanned_paths.end()) done = co_await reattach(&set_, *found, entry);
    membership_lock_.release(1);
    CO_TRY(done);
    co_return member_with(entry.key());
}

Task<void> DiskSetImpl::record_stop() {
    if (!has_labels() || must_reopen()) co_return;
    const auto changed = co_await set_.quorum.change(nullptr);
    if (!changed) co_return;
    if (set_.fast) (void)co_await label_fast_dir(&set_, set_.fast);
    // New label files let a later start recognize disks that were restored from a backup.
    co_await renew_label_files(&set_);
}

void DiskSetImpl::avoid(std::vector<base::DiskId> disks) {
    Numbers numbers;
    for (const base::DiskId& disk : disks) {
        if (const Entry* const entry = set_.entry_of(disk)) numbers.insert(entry->number());
    }
    maintainer_.avoid(std::move(numbers));
}

Task<void> DiskSetImpl::maintain() {
    if (!has_labels() || !maintenance_lock_.try_acquire(1)) co_return;
    co_await maintainer_.maintain();
    maintenance_lock_.release(1);
}

Task<Result<ScrubFindings>> DiskSetImpl::scrub() {
    co_await maintenance_lock_.acquire(1);
    auto found = co_await scrub_.run();
    maintenance_lock_.release(1);
    co_return found;
}

bool DiskSetImpl::must_reopen() const {
    if (!has_labels()) return false;
    return set_.quorum.failure() || !set_.disk.store()->works() || maintainer_.store_must_move() ||
           (set_.fast && !set_.fast->works());
}

Task<Result<void>> DiskSetImpl::reopen() {
    set_.resync.set_interrupted(false);
    if (!has_labels()) co_return Result<void>{};
    set_.is_starting = true;
    // Writing the set record detects disks that have died unnoticed. The scrub repairs copies that
    // the start would otherwise read wrongly.
    auto done = co_await set_.quorum.change(nullptr);
    if (done) done = co_await set_.resync.scrub();
    if (!done) done = co_await start_set(&set_);
    if (!done) (void)set_.quorum.give_up(done.error().context);
    if (set_.fast && set_.fast->works()) {
        const auto tried = co_await write_mirror_state(set_.fast->label.get(), MirrorState());
        if (!tried && tried.error().code == Code::kIo)
            set_.fast->drive->cut_off(tried.error().context);
    }
    // The record names another disk for the store, so the last rebuild has not succeeded. That disk
    // may be back by now.
    const Entry* const owner = entry_with(record(), record().store_key());
    if (done && owner != nullptr && owner->key() != set_.disk.store()->key) {
        (void)co_await retry(set_.id_of(owner->number(), owner->key()));
    }
    if (done) done = co_await place_store();
    set_.is_starting = false;
    co_return done;
}

Task<Result<void>> DiskSetImpl::clear_stale_flag() {
    if (!may_be_stale()) co_return Result<void>{};
    DiskQuorum::Change how = [](SetRecord* next) { next->set_may_be_stale(false); };
    co_return co_await set_.quorum.change(std::move(how));
}

}  // namespace

Task<Result<std::unique_ptr<DiskSet>>> DiskSet::open(runtime::World* process,
                                                     runtime::Drives* drives, SetOptions options) {
    HAMSTER_ASSERT(!options.paths.empty());
    auto set = std::make_unique<DiskSetImpl>(process, drives, std::move(options));
    CO_TRY(co_await set->start());
    co_return std::unique_ptr<DiskSet>(std::move(set));
}

}  // namespace hamster::disks
