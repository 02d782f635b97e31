#include "node/disks/disk_supervisor.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/log.h"
#include "jobs/backoff.h"
#include "node/startup_wait.h"
#include "objects/data_path.h"
#include "reconcile/reconciler.h"
#include "runtime/real/deleted_files.h"

namespace hamster::node {

using runtime::Micros;
using runtime::Task;

namespace {

constexpr Micros kPollDiskEvery = std::chrono::milliseconds(10);
// Each commit waits for the mirrors, so their timeout is DiskOptions::hangs_after divided by this.
constexpr int kMirrorHangsAfterPart = 5;
// In units of DiskOptions::retry_after: an hour. Working for so long resets a disk's failure count.
constexpr int kLongestRetry = 360;
// In units of DiskOptions::hangs_after: a minute. A dead disk that can still be opened has failed
// again by then.
constexpr int kLastingReturn = 3;

Micros pause_after_failures(const Options& options, std::uint32_t failures) {
    const jobs::Backoff backoff{options.disks.retry_after,
                                kLongestRetry * options.disks.retry_after};
    return backoff.after(std::max(failures, 1U));
}

disks::Member without_drive(disks::Member member) {
    member.drive.reset();
    return member;
}

bool holds_deleted_files(const SupervisedDiskPtr& supervised) {
    return supervised->disk->watch().failure() == runtime::kFilesDeleted;
}

Task<bool> stop_store_of(SupervisedDiskPtr supervised) {
    co_await supervised->disk->stop_store();
    co_return true;
}

}  // namespace

std::string SupervisedDisk::text() const {
    const runtime::Device& device = member.device;
    return fmt::format("d{} ({}{}{})", member.number, member.path,
                       device.name.empty() ? "" : ", " + device.name,
                       device.serial.empty() ? "" : ", serial " + device.serial);
}

DiskSupervisor::DiskSupervisor(runtime::World* control, jobs::Runner* runner,
                               const Options* options, const StoreOptions* stores,
                               base::Metrics* metrics)
    : control_(control),
      runner_(runner),
      options_(options),
      stores_(stores),
      metrics_(metrics),
      set_(options->disks.set),
      jobs_(runner, "disks", jobs::WhileJobsSuspended::kRuns) {
    disks::register_health_gauges(metrics, [this] {
        std::vector<const disks::HealthMonitor*> watches;
        for (const SupervisedDiskPtr& supervised : in_use())
            watches.push_back(&supervised->disk->watch());
        return watches;
    });
}

std::vector<SupervisedDiskPtr> DiskSupervisor::in_use() const {
    std::vector<SupervisedDiskPtr> used;
    for (const auto& [number, supervised] : disks_) {
        if (supervised->is_in_use()) used.push_back(supervised);
    }
    return used;
}

SupervisedDiskPtr DiskSupervisor::find(const base::DiskId& disk) const {
    for (const auto& [number, supervised] : disks_) {
        if (supervised->member.id == disk) return supervised;
    }
    return nullptr;
}

bool DiskSupervisor::has_passed_probation(const SupervisedDisk& supervised) const {
    return supervised.is_in_use() &&
           now() - supervised.since >= pause_after_failures(*options_, supervised.failures);
}

bool DiskSupervisor::has_lost_store() const {
    if (set_ == nullptr || !set_->must_reopen()) return false;
    if (fast_) return !fast_->why_cut_off().empty();
    return std::ranges::none_of(
        in_use(), [](const SupervisedDiskPtr& supervised) { return supervised->member.has_store; });
}

void DiskSupervisor::read_parity() {
    const auto layout = metadata_->local_view().layout();
    if (!layout || layout->version() == 0) return;
    parity_ = layout->m();
    // An object is lost with its metadata, so the highest parity of any blob sets the number of
    // mirrors.
    const auto stored = metadata_->local_view().geometries();
    if (!stored) return;
    std::uint32_t most = std::max(parity_, 1U);
    for (const meta::GeometryEntry& one : *stored) {
        if (one.count.blobs() > 0) most = std::max(most, one.m);
    }
    set_->want_mirrors(most + 1);
}

Task<void> DiskSupervisor::prepare(base::NodeId node) {
    const std::vector<disks::Member> members = members_of(*options_, node);
    for (const disks::Member& member : members) {
        const SupervisedDiskPtr supervised = disks_[member.number] =
            std::make_shared<SupervisedDisk>();
        supervised->member = without_drive(member);
        supervised->since = now();
        if (set_ != nullptr && !member.drive) {
            mark_out_of_use(supervised.get());
            continue;
        }
        supervised->state = SupervisedDisk::State::kOpening;
        supervised->disk =
            std::make_shared<OpenDisk>(control_, runner_, options_, *stores_, member);
        if (members.size() > 1)  // Remove index copies that a crash may have left.
            (void)co_await remove_tree(&member.drive->disk(), std::string(kIndexCopiesDir));
        co_await supervised->disk->reserve().make_room_to_start();
    }
}

Task<Result<void>> DiskSupervisor::open(meta::Replica* metadata, objects::DataPath* data_path) {
    metadata_ = metadata;
    data_path_ = data_path;
    if (!has_labels(*options_)) {
        const SupervisedDiskPtr only = disks_.begin()->second;
        co_await open_one(only);
        if (const auto error = only->open_error) co_return std::unexpected(*error);
        co_return Result<void>{};
    }
    read_parity();
    const auto is_opening = [](const auto& supervised) {
        return supervised.second->state == SupervisedDisk::State::kOpening ||
               supervised.second->state == SupervisedDisk::State::kTried;
    };
    for (const auto& [number, supervised] : disks_) {
        if (supervised->state == SupervisedDisk::State::kOpening) {
            runtime::spawn(control_->executor, changes_, "open disk", open_one(supervised));
        } else if (supervised->member.may_be_read_only) {
            supervised->state = SupervisedDisk::State::kTried;
            runtime::spawn(control_->executor, changes_, "open disk", open_read_only(supervised));
        }
    }
    StartupWait waiting(control_, options_);
    const runtime::Time late = now() + options_->disks.hangs_after;
    while (std::ranges::any_of(disks_, is_opening)) {
        const std::size_t used = in_use().size();
        // After the timeout the node starts without the slow disks, if parity covers them.
        if (now() >= late && used > 0 && disks_.size() - used <= parity_) break;
        // A read-only disk is not waited for while the others have enough shards.
        const bool is_last = std::ranges::none_of(disks_, [](const auto& supervised) {
            return supervised.second->state == SupervisedDisk::State::kOpening;
        });
        if (is_last && (now() >= late || disks_.size() - used <= parity_)) break;
        const std::string why = now() < late ? "" : "its disks rebuild their indexes";
        CO_TRY(co_await waiting.pause(why, kPollDiskEvery));
    }
    sync_with_set();
    divide_budgets();
    if (!in_use().empty()) co_return Result<void>{};
    for (const auto& [number, supervised] : disks_) {
        if (const auto error = supervised->open_error)
            co_return fail(*error, "no disk can be used. " + supervised->text());
    }
    co_return fail(Code::kIo, "no disk can be used");
}

void DiskSupervisor::start(reconcile::Reconciler* reconciler) {
    reconciler_ = reconciler;
    started_ = now();
    for (const SupervisedDiskPtr& supervised : in_use()) start_one(supervised);
    if (set_ == nullptr) return;
    watch_fast_dir();
    metadata_scrub_.start(set_, metadata_, reconciler, &jobs_);
    jobs_.add({.name = "disks",
               .is_chore = true,
               .every = options_->disks.look_every,
               .step = [this](jobs::Job*) { return poll(); }});
    jobs_.add({.name = "mirrors", .is_chore = true, .step = [this](jobs::Job* job) {
                   job->wait_for("copies of the metadata");  // which may take long
                   return maintain_mirrors();
               }});
}

void DiskSupervisor::watch_fast_dir() {
    fast_ = set_->fast_drive();
    if (!fast_) return;
    fast_world_ = std::make_unique<runtime::World>(runtime::world_on(*control_, fast_.get()));
    disks::HealthMonitor::Links links{[] { return std::vector<disks::Vitals>(); },
                                      [](const disks::Vitals&) {}};
    fast_watch_ = std::make_unique<disks::HealthMonitor>(
        fast_world_.get(), runner_, std::chrono::milliseconds(options_->disk_probe_ms),
        std::move(links), metrics_);
    fast_watch_->set_multi_disk("fast-dir", std::string(disks::kLabelFile));
    fast_watch_->start();
}

void DiskSupervisor::end() {
    metadata_scrub_.end();
    jobs_.end();
    hang_watchdog_->give({});
    if (set_ != nullptr) set_->interrupt();
    for (const SupervisedDiskPtr& supervised : in_use()) supervised->disk->watch().end();
}

Task<void> DiskSupervisor::stop_stores() {
    co_await jobs_.stop();
    if (fast_watch_) co_await fast_watch_->stop();
    std::vector<Task<bool>> stops;
    for (const SupervisedDiskPtr& supervised : in_use()) stops.push_back(stop_store_of(supervised));
    (void)co_await runtime::when_all(std::move(stops));
}

Task<void> DiskSupervisor::stop() {
    for (const auto& [number, supervised] : disks_) {
        if (supervised->read_only) supervised->read_only->drive()->cut_off("the node stops");
    }
    // Nothing else ends the scan of a disk that rebuilds its index.
    const runtime::Time late = now() + options_->disks.hangs_after / kMirrorHangsAfterPart;
    while (changes_.count() > 0 && now() < late) co_await control_->clock.sleep(kPollDiskEvery);
    for (const auto& [number, supervised] : disks_) {
        if (changes_.count() == 0 || supervised->state != SupervisedDisk::State::kOpening) continue;
        set_->take_out(supervised->member.id, "the node was stopped while it opened this disk");
    }
    co_await changes_.close();
    for (const auto& [number, supervised] : disks_) {
        if (supervised->disk) co_await supervised->disk->stop();
        if (supervised->read_only) co_await supervised->read_only->close();
    }
}

bool DiskSupervisor::has_metadata(const SupervisedDisk& supervised) const {
    return disks_.size() == 1 || supervised.member.is_mirror || supervised.member.has_store;
}

void DiskSupervisor::leave_for_metadata(const SupervisedDisk& supervised) const {
    const bool has_roles = set_ != nullptr && set_->has_labels();
    supervised.disk->leave_for_metadata(
        (has_roles ? set_->space_for_metadata(supervised.member.id) : 0) +
        (has_metadata(supervised) ? kept_for_restores_ : 0));
}

void DiskSupervisor::keep_for_restores(std::uint64_t bytes) {
    if (std::exchange(kept_for_restores_, bytes) == bytes) return;
    for (const SupervisedDiskPtr& supervised : in_use()) leave_for_metadata(*supervised);
}

bool DiskSupervisor::has_other_room() const {
    const auto has_room = [](const SupervisedDiskPtr& one) {
        return !one->disk->store().is_full();
    };
    return disks_.size() > 1 && std::ranges::any_of(in_use(), has_room);
}

Task<bool> DiskSupervisor::make_room(std::optional<base::DiskId> disk) {
    std::vector<std::shared_ptr<OpenDisk>> full;
    for (const auto& [number, supervised] : disks_) {
        if (supervised->disk && (disk ? supervised->member.id == *disk : has_metadata(*supervised)))
            full.push_back(supervised->disk);
    }
    bool is_worth_a_try = false;
    for (const auto& one : full) {
        const bool has_given = co_await one->reserve().make_room_for_log();
        is_worth_a_try = is_worth_a_try || has_given;
    }
    co_return is_worth_a_try;
}

// ---- periodic checks ------------------------------------------------------------------------

jobs::Step DiskSupervisor::poll() {
    if (!set_->has_labels()) co_return jobs::Next::idle().after(std::chrono::seconds(1));
    take_out_failed_disks();
    sync_with_set();
    update_hang_watchdog();
    ask_for_reopening();
    for (const auto& [number, supervised] : disks_) {
        if (supervised->state != SupervisedDisk::State::kOut || now() < supervised->retry_at ||
            jobs_.is_ending())
            continue;
        supervised->state = SupervisedDisk::State::kTried;
        runtime::spawn(control_->executor, changes_, "try disk", try_again(supervised));
    }
    co_return jobs::Next::idle();
}

jobs::Step DiskSupervisor::maintain_mirrors() {
    if (!set_->has_labels()) co_return jobs::Next::idle();
    read_parity();
    divide_budgets();
    (void)metadata_->can_rebuild_store();  // If it cannot, this starts a checkpoint.
    co_await set_->maintain();
    const std::string unreadable = set_->take_unreadable_checkpoint();
    if (!unreadable.empty()) metadata_->replace_checkpoint(unreadable);
    co_return jobs::Next::idle();
}

void DiskSupervisor::take_out_failed_disks() {
    if (fast_ && !fast_watch_->failure().empty()) fast_->cut_off(fast_watch_->failure());
    if (disks_.size() == 1) return;
    const Micros limit = options_->disks.hangs_after / kMirrorHangsAfterPart;
    const std::vector<SupervisedDiskPtr> used = in_use();
    const auto moving = static_cast<std::size_t>(
        std::ranges::count_if(used, [limit](const SupervisedDiskPtr& supervised) {
            return supervised->disk->drive()->stuck_for() < limit / 2;
        }));
    // If many disks are stuck, the cause is the machine or a controller, and may be transient.
    const bool are_few_stuck = moving > 0 && used.size() - moving <= std::max(parity_, 1U);
    // Taking a disk out closes its deleted files, so the other disks must be able to rebuild them.
    const auto deleted = static_cast<std::size_t>(std::ranges::count_if(used, holds_deleted_files));
    const bool can_rebuild = disks_.size() - used.size() + deleted <= parity_;
    for (const SupervisedDiskPtr& supervised : used) {
        if (holds_deleted_files(supervised)) {
            if (can_rebuild) set_->take_out(supervised->member.id, "its files are gone");
            continue;
        }
        const bool holds_up = (supervised->member.is_mirror || supervised->member.has_store) &&
                              are_few_stuck && supervised->disk->drive()->stuck_for() >= limit;
        std::string why = holds_up ? "it hangs" : supervised->disk->watch().failure();
        if (!why.empty()) set_->take_out(supervised->member.id, std::move(why));
    }
}

// Lets another thread apply the same timeout while this loop is blocked in a read of the metadata
// store.
void DiskSupervisor::update_hang_watchdog() {
    if (jobs_.is_ending()) return;
    runtime::HangWatchdog::Settings orders;
    orders.limit = options_->disks.hangs_after / kMirrorHangsAfterPart;
    const std::vector<SupervisedDiskPtr> used = in_use();
    orders.needed = used.size() - std::min<std::size_t>(used.size(), std::max(parity_, 1U));
    for (const SupervisedDiskPtr& supervised : used) {
        if (supervised->member.has_store) {
            orders.suspect = supervised->disk->drive();
        } else {
            orders.others.push_back(supervised->disk->drive());
        }
    }
    hang_watchdog_->give(orders);
}

void DiskSupervisor::ask_for_reopening() {
    // Reopening would destroy the last copy of files that were deleted.
    if (std::ranges::any_of(in_use(), holds_deleted_files)) return;
    if (set_->must_reopen()) return options_->disks.reopen("to move its metadata to other disks");
    // The I/O error may have been transient, so the node restarts, but only after it has run for a
    // while, to avoid a restart loop.
    const auto& failure = metadata_->driver().failure();
    if (failure && failure->code == Code::kIo && now() - started_ >= options_->disks.retry_after) {
        options_->disks.reopen("after an error of its metadata: " + failure->context);
    }
}

void DiskSupervisor::divide_budgets() {
    const bool is_other_count = std::exchange(shared_among_, disks_.size()) != disks_.size();
    for (const SupervisedDiskPtr& supervised : in_use()) {
        if (is_other_count) supervised->disk->store().share_among(disks_.size());
        leave_for_metadata(*supervised);
        if (disks_.size() > 1)
            supervised->disk->watch().set_multi_disk(fmt::format("d{}", supervised->member.number),
                                                     std::string(disks::kLabelFile));
    }
}

void DiskSupervisor::sync_with_set() {
    if (jobs_.is_ending()) return;
    const std::vector<disks::Member> members = set_->members();
    if (members.back().number > 1) data_path_->disks().mark_several_disks();
    for (const disks::Member& member : members) {
        SupervisedDiskPtr& supervised = disks_[member.number];
        if (!supervised) {
            supervised = std::make_shared<SupervisedDisk>();
            supervised->since = now();
        }
        supervised->member = without_drive(member);
        if (supervised->state == SupervisedDisk::State::kOut && member.drive)
            begin_opening(supervised, member);
    }
    sync_read_only(members);
    const auto member_in = [&members](const SupervisedDisk& supervised) {
        return std::ranges::find(members, supervised.member.number, &disks::Member::number);
    };
    for (const SupervisedDiskPtr& supervised : in_use()) {
        const auto member = member_in(*supervised);
        if (member != members.end() && member->drive.get() == supervised->disk->drive()) continue;
        if (now() - supervised->since >= kLongestRetry * options_->disks.retry_after)
            supervised->failures = 0;
        if (now() - supervised->since >= kLastingReturn * options_->disks.hangs_after)
            supervised->out_since.reset();
        supervised->since = now();
        supervised->state = SupervisedDisk::State::kClosing;
        if (member != members.end()) mark_out_of_use(supervised.get());
        // The data path stops using the disk at once. Its store is closed later, when the requests
        // that hold it have ended.
        data_path_->disks().take_out(supervised->member.id);
        runtime::spawn(control_->executor, changes_, "close disk", close_one(supervised));
    }
    std::erase_if(disks_, [&](const auto& supervised) {
        return supervised.second->state == SupervisedDisk::State::kOut &&
               member_in(*supervised.second) == members.end();
    });
}

// ---- one disk -------------------------------------------------------------------------------

void DiskSupervisor::begin_opening(const SupervisedDiskPtr& supervised,
                                   const disks::Member& member) {
    supervised->state = SupervisedDisk::State::kOpening;
    supervised->disk = std::make_shared<OpenDisk>(control_, runner_, options_, *stores_, member);
    supervised->disk->accept_no_loss();
    runtime::spawn(control_->executor, changes_, "open disk", open_one(supervised));
}

disks::HealthMonitor::Links DiskSupervisor::links_of(base::DiskId disk) {
    disks::HealthMonitor::Links links;
    links.others = [this, disk] { return data_path_->health().other_disks(disk); };
    links.tell = [this, disk](const disks::Vitals& vitals) {
        data_path_->health().record_own_disk(disk, vitals);
        const auto slows_commits = [](const SupervisedDiskPtr& supervised) {
            if (!supervised->is_in_use() || !supervised->member.is_mirror) return false;
            const disks::HealthEvaluator& evaluator = supervised->disk->watch().evaluator();
            return evaluator.is_slow() || evaluator.has_errors();
        };
        metadata_->set_disk_degraded(
            disks_.size() == 1 ? vitals.is_degraded
                               : std::ranges::any_of(std::views::values(disks_), slows_commits));
    };
    return links;
}

Task<void> DiskSupervisor::open_one(SupervisedDiskPtr supervised) {
    const std::shared_ptr<OpenDisk> disk = supervised->disk;
    const base::DiskId id = supervised->member.id;
    if (reconciler_ != nullptr) co_await disk->reserve().make_room_to_start();
    auto opened = co_await disk->open_store(disks_.size(), metrics_);
    if (opened && supervised->member.is_new) {
        // Each record is written to all disks, so new disks that open together share one.
        made_.push_back(id);
        co_await one_record_.acquire(1);
        opened = co_await set_->mark_ready(made_);
        one_record_.release(1);
        std::erase(made_, id);
    }
    if (!opened) {
        supervised->open_error = opened.error();
        if (has_labels(*options_)) {
            supervised->member.why_out = opened.error().context;
            set_->take_out(id, opened.error().context);
            mark_out_of_use(supervised.get());
        }
        co_await disk->stop();
        supervised->disk.reset();
        supervised->state = SupervisedDisk::State::kOut;
        co_return;
    }
    co_await disk->open_watch(links_of(id), metrics_);
    if (jobs_.is_ending()) co_return;
    supervised->state = SupervisedDisk::State::kInUse;
    supervised->since = now();
    supervised->open_error.reset();
    objects::LocalDiskPtr local =
        data_path_->disks().add(id, disk->world(), &disk->store(), disk->drive(),
                                fmt::format("d{}", supervised->member.number));
    if (reconciler_ == nullptr) co_return;
    LOG_INFO("disks", "disk {} is in use{}", supervised->text(),
             supervised->failures > 0 ? " again" : "");
    reconciler_->add_disk(std::move(local));
    divide_budgets();
    start_one(supervised);
}

void DiskSupervisor::start_one(const SupervisedDiskPtr& supervised) {
    supervised->disk->start([this, member = &supervised->member] {
        return (disks_.size() == 1 || member->is_mirror) &&
               metadata_->driver().fitness().is_disk_full();
    });
}

void DiskSupervisor::mark_out_of_use(SupervisedDisk* supervised) {
    if (!supervised->out_since) supervised->out_since = now();
    supervised->retry_at = now() + pause_after_failures(*options_, ++supervised->failures);
    LOG_ERROR("disks", "disk {} is out of use: {}. `hamster disk list` says what follows",
              supervised->text(), supervised->member.why_out);
}

Task<void> DiskSupervisor::close_one(SupervisedDiskPtr supervised) {
    // Cutting the drive off fails the calls that hang on it, so that the waits below end.
    supervised->disk->drive()->cut_off("it is out of use");
    if (reconciler_ != nullptr) co_await reconciler_->remove_disk(supervised->member.id);
    co_await data_path_->disks().wait_until_unused(supervised->member.id, &control_->clock);
    co_await supervised->disk->stop();
    supervised->disk.reset();
    for (const disks::Member& member : set_->members()) {
        // Makes the set release the drive too, so that the disk can be unmounted.
        if (member.id == supervised->member.id && !member.drive)
            set_->take_out(member.id, member.why_out);
    }
    supervised->state = SupervisedDisk::State::kTried;
    co_await open_read_only(supervised);
}

Task<void> DiskSupervisor::try_again(SupervisedDiskPtr supervised) {
    const auto found = co_await set_->retry(supervised->member.id);
    sync_with_set();
    co_await open_read_only(supervised);
    supervised->retry_at = now() + options_->disks.retry_after;
    if (!found) supervised->open_error = found.error();
    sync_with_set();
}

Task<Result<void>> DiskSupervisor::wait_for(SupervisedDiskPtr supervised) {
    const runtime::Time late = now() + options_->disks.hangs_after;
    const auto stays_out = [&supervised] {
        return supervised->state == SupervisedDisk::State::kOut ||
               supervised->state == SupervisedDisk::State::kReadOnly;
    };
    while (!supervised->is_in_use() && !stays_out() && now() < late && !jobs_.is_ending()) {
        co_await control_->clock.sleep(kPollDiskEvery);
    }
    if (jobs_.is_ending()) co_return fail(Code::kUnavailable, "the node is stopping");
    if (supervised->is_in_use()) co_return Result<void>{};
    if (!stays_out()) {
        co_return fail(Code::kUnavailable,
                       fmt::format("disk {} is still being opened: see `hamster disk list`",
                                   supervised->text()));
    }
    const Error why = supervised->open_error.value_or(Error{Code::kIo, supervised->member.why_out});
    co_return fail(Code::kPrecondition,
                   fmt::format("disk {} cannot be used: {}", supervised->text(), why.context));
}

Task<Result<void>> DiskSupervisor::retry_now(SupervisedDiskPtr supervised) {
    if (supervised->state == SupervisedDisk::State::kReadOnly) {
        co_await check_read_only(supervised);
        sync_with_set();
    }
    auto settled = co_await wait_for(supervised);
    if (supervised->state != SupervisedDisk::State::kOut || jobs_.is_ending()) co_return settled;
    supervised->failures = 1;
    supervised->state = SupervisedDisk::State::kTried;
    runtime::spawn(control_->executor, changes_, "try disk", try_again(supervised));
    co_return co_await wait_for(supervised);
}

}  // namespace hamster::node
