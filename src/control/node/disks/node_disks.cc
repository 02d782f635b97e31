#include "node/disks/node_disks.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "meta/schema/disks.h"
#include "node/budget.h"
#include "node/disks/rules.h"
#include "node/startup_wait.h"
#include "objects/data_path.h"

namespace hamster::node {

using runtime::Task;

void NodeDisks::start(jobs::Group* group) {
    if (set_ == nullptr) return;
    group->add({.name = "disk-rows", .is_chore = true, .step = [this](jobs::Job*) {
                    return update_rows();
                }});
}

// Before its first layout a node stores bodies on one disk, without redundancy. So a new single
// node with several disks serves only once it has that layout.
Task<Result<void>> NodeDisks::wait_for_first_layout(objects::DataPath* data_path) {
    constexpr runtime::Micros kLayoutPollInterval = std::chrono::milliseconds(20);
    StartupWait waiting(control_, options_);
    while (supervisor_->all().size() > 1 && cluster_->roster().nodes().size() == 1) {
        CO_TRY_ASSIGN(const proto::Layout layout, metadata_->local_view().layout());
        CO_TRY_ASSIGN(const std::uint64_t blobs, metadata_->local_view().blobs_held(node_));
        if (layout.version() > 1 || blobs > 0) break;  // it has served before
        if (layout.version() == 1) {
            const auto renewed = co_await data_path->renew_layout();
            if (renewed || renewed.error().code != Code::kUnavailable) break;
        }
        const bool is_late = control_->clock.now() - made_ > std::chrono::seconds(5);
        const std::string why = is_late ? "it shares out the shards among its disks" : "";
        CO_TRY(co_await waiting.pause(why, kLayoutPollInterval));
    }
    // Only a node with several directories has labels, the files that identify its disks.
    if (has_labels(*options_)) supervisor_->read_parity();
    co_return Result<void>{};
}

Task<Result<proto::Node>> NodeDisks::read_self() {
    CO_TRY_ASSIGN(auto view, co_await metadata_->view());
    CO_TRY_ASSIGN(std::optional<proto::Node> self, view.node(node_));
    if (!self) co_return fail(Code::kUnavailable, "this node is no member of its cluster now");
    co_return *std::move(self);
}

Task<Result<void>> NodeDisks::commit(proto::Command command) {
    CO_TRY_ASSIGN(const proto::Answer answer, co_await metadata_->propose(std::move(command)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kConflict, answer.detail());
    co_return Result<void>{};
}

jobs::Step NodeDisks::update_rows() {
    const proto::Node* const known = cluster_->self();
    if (known == nullptr || (known->disks().empty() && supervisor_->all().rbegin()->first == 1)) {
        co_return jobs::Next::idle();
    }
    const proto::Node self = *known;
    update_mirror_choice(self);
    if (metadata_->driver().core().leader().is_zero()) co_return jobs::Next::waits_for("a leader");
    // An error of one disk does not stop the work on the others.
    Result<void> all;
    if (!changed_disk_rows(rows_of(set_->members(), *options_), self).empty())
        all = co_await announce();
    for (const proto::Disk& row : self.disks()) {
        auto kept = co_await update_state(row);
        if (all) all = std::move(kept);
    }
    const auto supervisor = supervisor_->all();
    for (const auto& [number, supervised] : supervisor) {
        if (supervised->state == SupervisedDisk::State::kClosing ||
            !was_removed(self, row_of(supervised->member)))
            continue;
        auto gone = co_await release_disk(supervised);
        if (all) all = std::move(gone);
    }
    CO_TRY(all);
    co_return jobs::Next::idle();
}

// Keeps the mirrors of the metadata off the disks that are leaving or degraded.
void NodeDisks::update_mirror_choice(const proto::Node& self) {
    std::vector<base::DiskId> avoided;
    for (const SupervisedDiskPtr& supervised : supervisor_->in_use()) {
        const auto row = meta::find_disk(self, supervised->member.id);
        const bool leaves = row && (row->state() != proto::Disk::ACTIVE ||
                                    meta::replacement_of(self, *row) != nullptr);
        if (leaves || !supervised->disk->watch().reason().empty())
            avoided.push_back(supervised->member.id);
    }
    set_->avoid(std::move(avoided));
}

// Commits the rows of the disks that are new or have changed.
Task<Result<void>> NodeDisks::announce() {
    CO_TRY_ASSIGN(auto self, co_await read_self());
    proto::Command command;
    proto::PutDisks& put = *command.mutable_put_disks();
    put.set_node_id(std::string(node_.view()));
    for (proto::Disk& row : changed_disk_rows(rows_of(set_->members(), *options_), self)) {
        // The layout must not name a disk before the data path knows it. Later numbers wait too.
        const SupervisedDiskPtr supervised = supervisor_->find(meta::disk_id_of(row));
        if (!supervised || (supervised->state == SupervisedDisk::State::kOpening &&
                            row.number() > self.last_disk_number()))
            break;
        *put.add_disks() = std::move(row);
    }
    if (put.disks().empty()) co_return Result<void>{};
    co_return co_await commit(std::move(command));
}

Task<Result<void>> NodeDisks::update_state(proto::Disk row) {
    const SupervisedDiskPtr supervised = supervisor_->find(meta::disk_id_of(row));
    const auto lasts = out_for(row);
    const bool dies =
        row.state() == proto::Disk::ACTIVE && lasts && why_not_rebuilt(*lasts).empty();
    const bool returns = row.state() == proto::Disk::DEAD && supervised &&
                         supervisor_->has_passed_probation(*supervised);
    if (!dies && !returns) co_return Result<void>{};
    proto::Command command;
    proto::SetDiskState& change = *command.mutable_set_disk_state();
    change.set_disk_id(row.disk_id());
    change.set_state(dies ? proto::Disk::DEAD : proto::Disk::ACTIVE);
    change.set_instead_of(row.state());
    CO_TRY(co_await commit(std::move(command)));
    if (dies) {
        LOG_WARN("disks",
                 "disk d{} ({}) is given up: it is rebuilt on the others if they have room. "
                 "`hamster disk replace` puts a new one in its place",
                 row.number(), row.path());
    } else {
        LOG_INFO("disks", "disk d{} ({}) works again, and gets shards", row.number(), row.path());
    }
    co_return Result<void>{};
}

Task<Result<void>> NodeDisks::release_disk(SupervisedDiskPtr supervised) {
    CO_TRY_ASSIGN(auto self, co_await read_self());
    if (!was_removed(self, row_of(supervised->member))) co_return Result<void>{};
    auto removed = co_await set_->remove(supervised->member.id);
    if (!removed && set_->must_reopen()) co_return Result<void>{};  // after the store has moved
    CO_TRY(removed);
    supervisor_->sync_with_set();
    (void)co_await supervisor_->wait_for(supervised);
    supervisor_->sync_with_set();
    LOG_INFO("disks", "disk {} is removed: it can be unmounted", supervised->text());
    const std::shared_ptr<runtime::Drive> fast = set_->fast_drive();
    if (fast && supervised->state == SupervisedDisk::State::kOut) {
        (void)co_await remove_tree(&fast->disk(),
                                   fmt::format("{}/{}", kIndexesDir, supervised->member.id.hex()));
    }
    co_return Result<void>{};
}

Task<Result<proto::Disk>> NodeDisks::add(NewDisk disk) {
    if (set_ == nullptr) co_return fail(Code::kUnsupported, "this node takes no further disks");
    auto self = co_await read_self();
    CO_TRY(self);
    if (!disk.replaces && std::cmp_greater_equal(self->disks_size(), meta::kMaxDisks)) {
        co_return fail(
            Code::kTooLarge,
            fmt::format("a node has {} disks at most: replace one, or start another node",
                        meta::kMaxDisks));
    }
    if (!disk.replaces) {  // The next start would be refused.
        CO_TRY(check_limits(*options_, set_->members().size() + 1));
    }
    // Until update_rows() has let go of a removed disk, the set would take it back as what it was.
    const auto is_removed = [&self](const auto& supervised) {
        return was_removed(*self, row_of(supervised.second->member));
    };
    const runtime::Time late = control_->clock.now() + std::chrono::seconds(5);
    while (!self->disks().empty() && std::ranges::any_of(supervisor_->all(), is_removed) &&
           !set_->must_reopen() && control_->clock.now() < late) {
        co_await control_->clock.sleep(std::chrono::milliseconds(20));
    }
    disks::NewDisk wanted;
    wanted.path = std::move(disk.path);
    wanted.replaces = disk.replaces.value_or(base::DiskId{});
    wanted.allows_same_device = disk.may_share_device || options_->disks.allows_same_device;
    wanted.may_create = true;
    wanted.after_number = self->last_disk_number();
    CO_TRY_ASSIGN(auto added, co_await set_->add(std::move(wanted)));
    added.drive.reset();
    supervisor_->sync_with_set();
    const SupervisedDiskPtr supervised = supervisor_->find(added.id);
    Result<void> done = fail(Code::kUnavailable, "the node is stopping");
    if (supervised) done = co_await supervisor_->wait_for(supervised);
    if (done) done = co_await announce();
    if (done) self = co_await read_self();
    if (const auto row = done && self ? meta::find_disk(*self, added.id) : std::nullopt)
        co_return *row;
    co_return fail(
        Code::kUnavailable,
        fmt::format("{} is disk d{} now, but takes no shards yet{}. The node goes on trying: see "
                    "`hamster disk list`",
                    added.path, added.number, done ? "" : ": " + done.error().context));
}

Task<Result<void>> NodeDisks::accept(base::DiskId disk) {
    const SupervisedDiskPtr supervised = supervisor_->find(disk);
    if (!supervised)
        co_return fail(
            Code::kNotFound,
            "this node does not know where that disk is: name its path with `hamster disk add`");
    if (!supervised->is_in_use()) {
        CO_TRY(co_await supervisor_->retry_now(supervised));
    }
    const std::shared_ptr<OpenDisk> open = supervised->disk;
    co_return co_await open->watch().accept();
}

}  // namespace hamster::node
