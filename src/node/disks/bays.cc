#include "node/disks/bays.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/log.h"
#include "jobs/backoff.h"
#include "node/waiting.h"
#include "objects/data_path.h"
#include "reconcile/reconciler.h"

namespace hamster::node {

using runtime::Micros;
using runtime::Task;

namespace {

constexpr Micros kLookAtBayEvery = std::chrono::milliseconds(10);
// Each commit waits for the mirrors, so their timeout is DiskOptions::hangs_after divided by this.
constexpr int kMirrorHangsAfterPart = 5;
// In units of DiskOptions::retry_after: an hour. Working for so long resets a disk's failure count.
constexpr int kLongestRetry = 360;
// Times DiskOptions::hangs_after: a minute. A dead disk that opens has failed again by then.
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

Task<bool> stop_store_of(BayPtr bay) {
    co_await bay->disk->stop_store();
    co_return true;
}

}  // namespace

std::string Bay::text() const {
    const runtime::Device& device = member.device;
    return fmt::format("d{} ({}{}{})", member.number, member.path,
                       device.name.empty() ? "" : ", " + device.name,
                       device.serial.empty() ? "" : ", serial " + device.serial);
}

Bays::Bays(runtime::World* control, jobs::Runner* runner, const Options* options,
           base::Metrics* metrics)
    : control_(control),
      runner_(runner),
      options_(options),
      metrics_(metrics),
      set_(options->disks.set),
      jobs_(runner, "disks") {
    disks::show_verdicts(metrics, [this] {
        std::vector<const disks::Watch*> watches;
        for (const BayPtr& bay : in_use()) watches.push_back(&bay->disk->watch());
        return watches;
    });
}

std::vector<BayPtr> Bays::in_use() const {
    std::vector<BayPtr> used;
    for (const auto& [number, bay] : bays_) {
        if (bay->is_in_use()) used.push_back(bay);
    }
    return used;
}

BayPtr Bays::find(const base::DiskId& disk) const {
    for (const auto& [number, bay] : bays_) {
        if (bay->member.id == disk) return bay;
    }
    return nullptr;
}

bool Bays::has_proved_itself(const Bay& bay) const {
    return bay.is_in_use() && now() - bay.since >= pause_after_failures(*options_, bay.failures);
}

bool Bays::has_lost_store() const {
    if (set_ == nullptr || !set_->must_reopen()) return false;
    if (fast_) return !fast_->why_cut_off().empty();
    return std::ranges::none_of(in_use(), [](const BayPtr& bay) { return bay->member.has_store; });
}

void Bays::read_parity() {
    const auto layout = metadata_->here().layout();
    if (!layout || layout->version() == 0) return;
    parity_ = layout->m();
    // An object is lost with its metadata, so the highest parity of any blob sets the number of
    // mirrors.
    const auto stored = metadata_->here().geometries();
    if (!stored) return;
    std::uint32_t most = std::max(parity_, 1U);
    for (const meta::GeometryEntry& one : *stored) {
        if (one.count.blobs() > 0) most = std::max(most, one.m);
    }
    set_->want_mirrors(most + 1);
}

Task<void> Bays::prepare(base::NodeId node) {
    const std::vector<disks::Member> members = members_of(*options_, node);
    for (const disks::Member& member : members) {
        const BayPtr bay = bays_[member.number] = std::make_shared<Bay>();
        bay->member = without_drive(member);
        bay->since = now();
        if (set_ != nullptr && !member.drive) {
            note_out(bay.get());
            continue;
        }
        bay->state = Bay::State::kOpening;
        bay->disk = std::make_shared<OpenDisk>(control_, runner_, options_, member);
        if (members.size() > 1)  // a crash may have left them
            (void)co_await remove_tree(&member.drive->disk(), std::string(kIndexCopiesDir));
        co_await bay->disk->reserve().make_room_to_start();
    }
}

Task<Result<void>> Bays::open(meta::Replica* metadata, objects::DataPath* data_path) {
    metadata_ = metadata;
    data_path_ = data_path;
    if (!has_labels(*options_)) {
        const BayPtr only = bays_.begin()->second;
        co_await open_one(only);
        if (const auto error = only->open_error) co_return std::unexpected(*error);
        co_return Result<void>{};
    }
    read_parity();
    const auto is_opening = [](const auto& bay) {
        return bay.second->state == Bay::State::kOpening || bay.second->state == Bay::State::kTried;
    };
    for (const auto& [number, bay] : bays_) {
        if (bay->state == Bay::State::kOpening) {
            runtime::spawn(control_->executor, changes_, "open disk", open_one(bay));
        } else if (bay->member.may_be_read_only) {
            bay->state = Bay::State::kTried;
            runtime::spawn(control_->executor, changes_, "open disk", open_read_only(bay));
        }
    }
    Waiting waiting(control_, options_);
    const runtime::Time late = now() + options_->disks.hangs_after;
    while (std::ranges::any_of(bays_, is_opening)) {
        const std::size_t used = in_use().size();
        if (now() >= late && used > 0 && bays_.size() - used <= parity_) break;
        // A read-only disk is not waited for while the others have enough shards.
        const bool is_last = std::ranges::none_of(
            bays_, [](const auto& bay) { return bay.second->state == Bay::State::kOpening; });
        if (is_last && (now() >= late || bays_.size() - used <= parity_)) break;
        const std::string why = now() < late ? "" : "its disks rebuild their indexes";
        CO_TRY(co_await waiting.pause(why, kLookAtBayEvery));
    }
    follow_set();
    share_out();
    if (!in_use().empty()) co_return Result<void>{};
    for (const auto& [number, bay] : bays_) {
        if (const auto error = bay->open_error)
            co_return fail(*error, "no disk can be used. " + bay->text());
    }
    co_return fail(Code::kIo, "no disk can be used");
}

void Bays::start(reconcile::Reconciler* reconciler) {
    reconciler_ = reconciler;
    started_ = now();
    for (const BayPtr& bay : in_use()) start_one(bay);
    if (set_ == nullptr) return;
    watch_fast_dir();
    metadata_scrub_.start(set_, metadata_, reconciler, &jobs_);
    jobs_.add({.name = "disks",
               .is_chore = true,
               .every = options_->disks.look_every,
               .step = [this](jobs::Job*) { return look(); }});
    jobs_.add({.name = "mirrors", .is_chore = true, .step = [this](jobs::Job* job) {
                   job->wait_for("copies of the metadata");  // which may take long
                   return tend_mirrors();
               }});
}

void Bays::watch_fast_dir() {
    fast_ = set_->fast_drive();
    if (!fast_) return;
    fast_world_ = std::make_unique<runtime::World>(runtime::world_on(*control_, fast_.get()));
    disks::Watch::Links links{[] { return std::vector<disks::Vitals>(); },
                              [](const disks::Vitals&) {}};
    fast_watch_ = std::make_unique<disks::Watch>(fast_world_.get(), runner_,
                                                 std::chrono::milliseconds(options_->disk_probe_ms),
                                                 std::move(links), metrics_);
    fast_watch_->share_node("fast-dir", std::string(disks::kLabelFile));
    fast_watch_->start();
}

void Bays::end() {
    metadata_scrub_.end();
    jobs_.end();
    deputy_->give({});
    if (set_ != nullptr) set_->interrupt();
    for (const BayPtr& bay : in_use()) bay->disk->watch().end();
}

Task<void> Bays::stop_stores() {
    co_await jobs_.stop();
    if (fast_watch_) co_await fast_watch_->stop();
    std::vector<Task<bool>> stops;
    for (const BayPtr& bay : in_use()) stops.push_back(stop_store_of(bay));
    (void)co_await runtime::when_all(std::move(stops));
}

Task<void> Bays::stop() {
    for (const auto& [number, bay] : bays_) {
        if (bay->read_only) bay->read_only->drive()->cut_off("the node stops");
    }
    // Nothing else ends the scan of a disk that rebuilds its index.
    const runtime::Time late = now() + options_->disks.hangs_after / kMirrorHangsAfterPart;
    while (changes_.count() > 0 && now() < late) co_await control_->clock.sleep(kLookAtBayEvery);
    for (const auto& [number, bay] : bays_) {
        if (changes_.count() == 0 || bay->state != Bay::State::kOpening) continue;
        set_->take_out(bay->member.id, "the node was stopped while it opened this disk");
    }
    co_await changes_.close();
    for (const auto& [number, bay] : bays_) {
        if (bay->disk) co_await bay->disk->stop();
        if (bay->read_only) co_await bay->read_only->close();
    }
}

Task<bool> Bays::make_room(std::optional<base::DiskId> disk) {
    std::vector<std::shared_ptr<OpenDisk>> full;
    for (const auto& [number, bay] : bays_) {
        const bool has_metadata =
            bays_.size() == 1 || bay->member.is_mirror || bay->member.has_store;
        if (bay->disk && (disk ? bay->member.id == *disk : has_metadata)) full.push_back(bay->disk);
    }
    bool is_worth_a_try = false;
    for (const auto& one : full) {
        const bool has_given = co_await one->reserve().make_room_for_log();
        is_worth_a_try = is_worth_a_try || has_given;
    }
    co_return is_worth_a_try;
}

// ---- looking --------------------------------------------------------------------------------

jobs::Step Bays::look() {
    if (!set_->has_labels()) co_return jobs::Next::idle().after(std::chrono::seconds(1));
    take_out_the_failed();
    follow_set();
    instruct_deputy();
    ask_for_reopening();
    for (const auto& [number, bay] : bays_) {
        if (bay->state != Bay::State::kOut || now() < bay->retry_at || jobs_.is_ending()) continue;
        bay->state = Bay::State::kTried;
        runtime::spawn(control_->executor, changes_, "try disk", try_again(bay));
    }
    co_return jobs::Next::idle();
}

jobs::Step Bays::tend_mirrors() {
    if (!set_->has_labels()) co_return jobs::Next::idle();
    read_parity();
    share_out();
    (void)metadata_->can_rebuild_store();  // or it begins a checkpoint
    co_await set_->tend();
    const std::string unreadable = set_->take_unreadable_checkpoint();
    if (!unreadable.empty()) metadata_->replace_checkpoint(unreadable);
    co_return jobs::Next::idle();
}

void Bays::take_out_the_failed() {
    if (fast_ && !fast_watch_->failure().empty()) fast_->cut_off(fast_watch_->failure());
    if (bays_.size() == 1) return;
    const Micros limit = options_->disks.hangs_after / kMirrorHangsAfterPart;
    const std::vector<BayPtr> used = in_use();
    const auto moving = static_cast<std::size_t>(std::ranges::count_if(
        used, [limit](const BayPtr& bay) { return bay->disk->drive()->stuck_for() < limit / 2; }));
    // If many disks are stuck, the cause is the machine or a controller, and may be transient.
    const bool are_few_stuck = moving > 0 && used.size() - moving <= std::max(parity_, 1U);
    for (const BayPtr& bay : used) {
        const bool holds_up = (bay->member.is_mirror || bay->member.has_store) && are_few_stuck &&
                              bay->disk->drive()->stuck_for() >= limit;
        std::string why = holds_up ? "it hangs" : bay->disk->watch().failure();
        if (!why.empty()) set_->take_out(bay->member.id, std::move(why));
    }
}

// Lets another thread apply the same timeout while this loop is blocked in a read of the metadata
// store.
void Bays::instruct_deputy() {
    if (jobs_.is_ending()) return;
    runtime::Deputy::Orders orders;
    orders.limit = options_->disks.hangs_after / kMirrorHangsAfterPart;
    const std::vector<BayPtr> used = in_use();
    orders.needed = used.size() - std::min<std::size_t>(used.size(), std::max(parity_, 1U));
    for (const BayPtr& bay : used) {
        if (bay->member.has_store) {
            orders.suspect = bay->disk->drive();
        } else {
            orders.others.push_back(bay->disk->drive());
        }
    }
    deputy_->give(orders);
}

void Bays::ask_for_reopening() {
    if (set_->must_reopen()) return options_->disks.reopen("to move its metadata to other disks");
    // The disk of the store may have failed only once. Not at once again: it may go on so.
    const auto& failure = metadata_->driver().failure();
    if (failure && failure->code == Code::kIo && now() - started_ >= options_->disks.retry_after) {
        options_->disks.reopen("after an error of its metadata: " + failure->context);
    }
}

void Bays::share_out() {
    const bool is_other_count = std::exchange(shared_among_, bays_.size()) != bays_.size();
    for (const BayPtr& bay : in_use()) {
        if (is_other_count) bay->disk->store().share_among(bays_.size());
        bay->disk->leave_for_metadata(set_->room_for_metadata(bay->member.id));
        if (bays_.size() > 1)
            bay->disk->watch().share_node(fmt::format("d{}", bay->member.number),
                                          std::string(disks::kLabelFile));
    }
}

void Bays::follow_set() {
    if (jobs_.is_ending()) return;
    const std::vector<disks::Member> members = set_->members();
    if (members.back().number > 1) data_path_->disks().note_several();
    for (const disks::Member& member : members) {
        BayPtr& bay = bays_[member.number];
        if (!bay) {
            bay = std::make_shared<Bay>();
            bay->since = now();
        }
        bay->member = without_drive(member);
        if (bay->state == Bay::State::kOut && member.drive) begin_opening(bay, member);
    }
    follow_read_only(members);
    const auto member_in = [&members](const Bay& bay) {
        return std::ranges::find(members, bay.member.number, &disks::Member::number);
    };
    for (const BayPtr& bay : in_use()) {
        const auto member = member_in(*bay);
        if (member != members.end() && member->drive.get() == bay->disk->drive()) continue;
        if (now() - bay->since >= kLongestRetry * options_->disks.retry_after) bay->failures = 0;
        if (now() - bay->since >= kLastingReturn * options_->disks.hangs_after)
            bay->out_since.reset();
        bay->since = now();
        bay->state = Bay::State::kClosing;
        if (member != members.end()) note_out(bay.get());
        data_path_->disks().take_out(bay->member.id);
        runtime::spawn(control_->executor, changes_, "close disk", close_one(bay));
    }
    std::erase_if(bays_, [&](const auto& bay) {
        return bay.second->state == Bay::State::kOut && member_in(*bay.second) == members.end();
    });
}

// ---- one disk -------------------------------------------------------------------------------

void Bays::begin_opening(const BayPtr& bay, const disks::Member& member) {
    bay->state = Bay::State::kOpening;
    bay->disk = std::make_shared<OpenDisk>(control_, runner_, options_, member);
    bay->disk->accept_no_loss();
    runtime::spawn(control_->executor, changes_, "open disk", open_one(bay));
}

disks::Watch::Links Bays::links_of(base::DiskId disk) {
    disks::Watch::Links links;
    links.others = [this, disk] { return data_path_->health().other_disks(disk); };
    links.tell = [this, disk](const disks::Vitals& vitals) {
        data_path_->health().note_own_disk(disk, vitals);
        const auto slows_commits = [](const BayPtr& bay) {
            if (!bay->is_in_use() || !bay->member.is_mirror) return false;
            const disks::Judge& judge = bay->disk->watch().judge();
            return judge.is_slow() || judge.has_errors();
        };
        metadata_->set_disk_degraded(
            bays_.size() == 1 ? vitals.is_degraded
                              : std::ranges::any_of(std::views::values(bays_), slows_commits));
    };
    return links;
}

Task<void> Bays::open_one(BayPtr bay) {
    const std::shared_ptr<OpenDisk> disk = bay->disk;
    const base::DiskId id = bay->member.id;
    if (reconciler_ != nullptr) co_await disk->reserve().make_room_to_start();
    auto opened = co_await disk->open_store(bays_.size(), metrics_);
    if (opened && bay->member.is_new) {
        // Each record goes to all disks, so those that are made together share one.
        made_.push_back(id);
        co_await one_record_.acquire(1);
        opened = co_await set_->note_ready(made_);
        one_record_.release(1);
        std::erase(made_, id);
    }
    if (!opened) {
        bay->open_error = opened.error();
        if (has_labels(*options_)) {
            bay->member.why_out = opened.error().context;
            set_->take_out(id, opened.error().context);
            note_out(bay.get());
        }
        co_await disk->stop();
        bay->disk.reset();
        bay->state = Bay::State::kOut;
        co_return;
    }
    co_await disk->open_watch(links_of(id), metrics_);
    if (jobs_.is_ending()) co_return;
    bay->state = Bay::State::kInUse;
    bay->since = now();
    bay->open_error.reset();
    objects::LocalDiskPtr local = data_path_->disks().add(
        id, disk->world(), &disk->store(), disk->drive(), fmt::format("d{}", bay->member.number));
    if (reconciler_ == nullptr) co_return;
    LOG_INFO("disks", "disk {} is in use{}", bay->text(), bay->failures > 0 ? " again" : "");
    reconciler_->add_disk(std::move(local));
    share_out();
    start_one(bay);
}

void Bays::start_one(const BayPtr& bay) {
    bay->disk->start([this, member = &bay->member] {
        return (bays_.size() == 1 || member->is_mirror) &&
               metadata_->driver().fitness().is_disk_full();
    });
}

void Bays::note_out(Bay* bay) {
    if (!bay->out_since) bay->out_since = now();
    bay->retry_at = now() + pause_after_failures(*options_, ++bay->failures);
    LOG_ERROR("disks", "disk {} is out of use: {}. `hamster disk list` says what follows",
              bay->text(), bay->member.why_out);
}

Task<void> Bays::close_one(BayPtr bay) {
    bay->disk->drive()->cut_off("it is out of use");
    if (reconciler_ != nullptr) co_await reconciler_->remove_disk(bay->member.id);
    co_await data_path_->disks().wait_until_unused(bay->member.id, &control_->clock);
    co_await bay->disk->stop();
    bay->disk.reset();
    for (const disks::Member& member : set_->members()) {
        // The set lets go of the drive too, so that it can be unmounted.
        if (member.id == bay->member.id && !member.drive) set_->take_out(member.id, member.why_out);
    }
    bay->state = Bay::State::kTried;
    co_await open_read_only(bay);
}

Task<void> Bays::try_again(BayPtr bay) {
    const auto found = co_await set_->retry(bay->member.id);
    follow_set();
    co_await open_read_only(bay);
    bay->retry_at = now() + options_->disks.retry_after;
    if (!found) bay->open_error = found.error();
    follow_set();
}

Task<Result<void>> Bays::wait_for(BayPtr bay) {
    const runtime::Time late = now() + options_->disks.hangs_after;
    const auto stays_out = [&bay] {
        return bay->state == Bay::State::kOut || bay->state == Bay::State::kReadOnly;
    };
    while (!bay->is_in_use() && !stays_out() && now() < late && !jobs_.is_ending()) {
        co_await control_->clock.sleep(kLookAtBayEvery);
    }
    if (jobs_.is_ending()) co_return fail(Code::kUnavailable, "the node is stopping");
    if (bay->is_in_use()) co_return Result<void>{};
    if (!stays_out()) {
        co_return fail(
            Code::kUnavailable,
            fmt::format("disk {} is still being opened: see `hamster disk list`", bay->text()));
    }
    const Error why = bay->open_error.value_or(Error{Code::kIo, bay->member.why_out});
    co_return fail(Code::kPrecondition,
                   fmt::format("disk {} cannot be used: {}", bay->text(), why.context));
}

Task<Result<void>> Bays::retry_now(BayPtr bay) {
    if (bay->state == Bay::State::kReadOnly) {
        co_await check_read_only(bay);
        follow_set();
    }
    auto settled = co_await wait_for(bay);
    if (bay->state != Bay::State::kOut || jobs_.is_ending()) co_return settled;
    bay->failures = 1;
    bay->state = Bay::State::kTried;
    runtime::spawn(control_->executor, changes_, "try disk", try_again(bay));
    co_return co_await wait_for(bay);
}

}  // namespace hamster::node
