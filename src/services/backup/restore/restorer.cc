#include "backup/restore/restorer.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "backup/restore/restore_job.h"
#include "backup/restore/restore_record.h"
#include "base/encoding.h"
#include "meta/replica/sealed_proposal.h"
#include "meta/schema/level.h"
#include "meta/schema/limits.h"
#include "meta/view/backup_restores.h"
#include "s3/front/bucket_name.h"

namespace hamster::backup {

using runtime::Task;

namespace restorers {
namespace {

using Guarded = RestoresOfNode::Guarded;

bool is_same_order(const proto::BackupRestore& running, const RestoreParameters& order) {
    const std::string& fixed = running.report().snapshot();
    RestoreScope scope = status_of_record(running).scope;
    scope.overwrites = order.scope.overwrites;  // The operator may have answered a question.
    return running.from() == order.from && scope == order.scope &&
           (running.snapshot() == order.snapshot ||
            (fixed.empty() ? running.snapshot() : fixed).starts_with(order.snapshot));
}

std::unexpected<Error> another_is_running() {
    return fail(Code::kConflict,
                "another restore, or a dry run of one, is running. Wait for it with `hamster "
                "backup restore -watch`, or give it up with `hamster backup restore -cancel`");
}

// The node that runs a restore knows its present progress, and all lines of its report.
RestoreStatus freshest_status(const proto::BackupRestore& record, const SharedRestoreStatus* own) {
    RestoreStatus stored = status_of_record(record);
    if (own == nullptr) return stored;
    RestoreStatus status = own->get();
    if (status.id != stored.id) return stored;
    if (record.state() == proto::BackupRestore::RUNNING) return status;
    stored.differences = std::move(status.differences);
    stored.notes = std::move(status.notes);
    return stored;
}

}  // namespace
}  // namespace restorers

Result<void> check_restore_scope(const RestoreScope& scope) {
    if (scope.bucket.empty() && !(scope.prefix + scope.into + scope.key).empty()) {
        return fail(Code::kInvalid, "a prefix, a key or a new name needs a bucket");
    }
    if (!scope.key.empty() && !scope.prefix.empty()) {
        return fail(Code::kInvalid, "give either a key or a prefix");
    }
    if (scope.only_lost && (scope.bucket.empty() || !(scope.into + scope.key).empty())) {
        return fail(Code::kInvalid,
                    "a repair of lost versions needs a bucket, and takes no key and no new name");
    }
    if (scope.key.empty() && (!scope.as_key.empty() || scope.overwrites)) {
        return fail(Code::kInvalid, "only a single key can be renamed, or overwrite another");
    }
    if (std::max({scope.bucket.size(), scope.prefix.size(), scope.key.size(),
                  scope.as_key.size()}) > meta::kMaxKeyBytes) {
        return fail(Code::kInvalid, fmt::format("a name has {} bytes at most", meta::kMaxKeyBytes));
    }
    if (!scope.into.empty() && !s3::is_valid_bucket_name(scope.into)) {
        return fail(Code::kInvalid, fmt::format("\"{}\" is no valid name of a bucket", scope.into));
    }
    return {};
}

Restorer::Restorer(const transfer::Context* context, jobs::Group* group)
    : context_(context), group_(group), restores_(std::make_shared<RestoresOfNode>()) {}

void Restorer::start() { job_ = group_->add(restore_spec(context_, restores_)); }

Task<Result<RestoreStatus>> Restorer::begin(RestoreParameters order, meta::Group* changes) {
    CO_TRY(check_restore_scope(order.scope));
    if (job_ == nullptr) co_return fail(Code::kUnavailable, "the node is starting");
    CO_TRY_ASSIGN(const meta::View view, co_await context_->metadata->view());
    const bool is_object = !order.scope.key.empty();
    if (is_object) {
        CO_TRY(view.require_level(meta::kTracksRepositoriesFrom, "a restore of one object",
                                  Code::kConflict));
    }
    CO_TRY_ASSIGN(const proto::Level level, view.level());
    CO_TRY_ASSIGN(const auto earlier, meta::backup_restores(view));
    const bool is_busy = !earlier.empty() &&
                         earlier.back().state() == proto::BackupRestore::RUNNING &&
                         earlier.back().node_id() == context_->node.view();
    if (is_busy && !order.is_dry_run && restorers::is_same_order(earlier.back(), order)) {
        auto renewed = co_await renew(&order, earlier.back(), changes);
        co_return renewed;
    }
    if (is_busy || is_storing_ || runs_unstored()) co_return restorers::another_is_running();
    base::RequestId id;
    context_->keys->fill(id.raw);
    if (order.is_dry_run || order.scope.only_lost ||
        level.level() < meta::kTracksRepositoriesFrom) {
        unstored_after_ = earlier.empty() ? 0 : earlier.back().number();
        co_return begin_unstored(std::move(order), id.hex());
    }
    restores_->with([&](restorers::Guarded& shared) {
        shared.asked_id = id.view();
        shared.room = order.room;
    });
    is_storing_ = true;
    auto stored = co_await store(&order, std::string(id.view()), changes);
    is_storing_ = false;
    job_->wake();
    co_return stored;
}

RestoreStatus Restorer::begin_unstored(RestoreParameters order, std::string id) {
    const RestoreStatus first{.id = std::move(id),
                              .node_id = std::string(context_->node.view()),
                              .from = order.from,
                              .scope = order.scope,
                              .is_dry_run = order.is_dry_run,
                              .plan = order.plan};
    order.caller.set_cause(proto::CAUSE_IMPORT);
    order.began_ms = context_->metadata->date_now();
    restores_->with([&](restorers::Guarded& shared) {
        shared.unstored = std::make_shared<SharedRestoreStatus>();
        shared.unstored->update([&first](RestoreStatus& now) { now = first; });
        shared.unstored_order = std::move(order);
    });
    job_->wake();
    return first;
}

Task<Result<RestoreStatus>> Restorer::store(const RestoreParameters* order, std::string id,
                                            meta::Group* changes) {
    proto::BackupRestore record;
    std::function<proto::Command()> make = [&] {
        record = record_of_restore_parameters(*context_, *order, id);
        proto::Command command;
        *command.mutable_begin_backup_restore()->mutable_restore() = record;
        return command;
    };
    // The command has encrypted secrets, so it is made anew if the key for these has changed
    // meanwhile.
    CO_TRY_ASSIGN(const proto::Answer answer,
                  co_await meta::propose_sealed(changes, std::move(make)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kConflict, answer.detail());
    co_await catch_up();
    co_return status_of_record(record);
}

Task<Result<RestoreStatus>> Restorer::renew(const RestoreParameters* order,
                                            proto::BackupRestore running, meta::Group* changes) {
    const auto own = restores_->with([](restorers::Guarded& shared) { return shared.stored; });
    const RestoreStatus status = restorers::freshest_status(running, own.get());
    const Result<RestoreParameters> old = restore_parameters_of_record(*context_, running);
    if (old && old->secrets.password() != order->secrets.password() && status.error.empty()) {
        co_return fail(Code::kConflict,
                       "this restore is running already, with another password. Watch it with "
                       "`hamster backup restore -watch`");
    }
    if (!old || old->secrets.SerializeAsString() != order->secrets.SerializeAsString() ||
        old->place.SerializeAsString() != order->place.SerializeAsString()) {
        CO_TRY(co_await store(order, running.id(), changes));
        restores_->is_interrupted = true;
    }
    job_->wake();
    co_return status;
}

Task<Result<void>> Restorer::cancel(std::string id, meta::Group* changes) {
    const bool was_unstored = restores_->with([&](restorers::Guarded& shared) {
        if (shared.unstored == nullptr || shared.unstored->get().id != id) return false;
        shared.unstored_order.reset();
        shared.unstored->update([this](RestoreStatus& now) {
            if (now.state != proto::BackupRestore::RUNNING) return;
            now.state = proto::BackupRestore::CANCELLED;
            restores_->is_interrupted = true;
        });
        return true;
    });
    if (was_unstored) co_return Result<void>{};
    const auto raw = base::RequestId::from_hex(id);
    if (!raw) co_return fail(Code::kInvalid, "the id of a restore has 32 hex digits");
    proto::Command command;
    command.mutable_cancel_backup_restore()->set_id(std::string(raw->view()));
    CO_TRY_ASSIGN(const proto::Answer answer, co_await changes->propose(std::move(command)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kConflict, answer.detail());
    co_await catch_up();
    if (job_ != nullptr) job_->wake();
    co_return Result<void>{};
}

Result<std::vector<RestoreStatus>> Restorer::statuses() const {
    TRY_ASSIGN(const auto records, meta::backup_restores(context_->metadata->local_view()));
    const auto [stored, unstored] = restores_->with(
        [](restorers::Guarded& shared) { return std::pair(shared.stored, shared.unstored); });
    std::vector<RestoreStatus> all;
    std::ptrdiff_t older = 0;
    for (const proto::BackupRestore& record : records) {
        all.push_back(restorers::freshest_status(record, stored.get()));
        if (record.number() <= unstored_after_) ++older;
    }
    if (unstored != nullptr) all.insert(all.begin() + older, unstored->get());
    return all;
}

// The leader may answer a command before this node has applied it, and statuses() reads the local
// rows. If this fails, the command is committed all the same.
Task<void> Restorer::catch_up() const { (void)co_await context_->metadata->view(); }

bool Restorer::runs_unstored() const {
    return restores_->with([](restorers::Guarded& shared) {
        return shared.unstored != nullptr &&
               shared.unstored->get().state == proto::BackupRestore::RUNNING;
    });
}

Task<Result<SearchResult>> Restorer::search(SnapshotSearch search) const {
    return runtime::run_on(context_->world->executor,
                           search_snapshots(context_, std::move(search)));
}

}  // namespace hamster::backup
