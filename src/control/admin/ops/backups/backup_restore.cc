#include "admin/ops/backups/backup_restore.h"

#include <algorithm>
#include <utility>

#include "admin/declare.h"
#include "admin/ops/backups/opened_plan.h"
#include "admin/ops/backups/unfinished_restores.h"
#include "admin/ops/cluster_status.h"
#include "admin/ops/metadata_calls.h"
#include "backup/open_repository.h"
#include "backup/plan_saving.h"
#include "backup/restore/restorer.h"
#include "base/encoding.h"
#include "meta/view/backup_restores.h"

namespace hamster::admin {

using runtime::Task;

namespace backup_restores {
namespace {

// Names from a snapshot can have any bytes, and JSON cannot.
std::vector<std::string> as_texts(std::vector<std::string> lines) {
    for (std::string& line : lines) line = base::as_valid_utf8(line);
    return lines;
}

BackupRestoreJob job_of(const meta::View& view, const backup::RestoreStatus& status) {
    const bool is_cancelled = status.state == proto::BackupRestore::CANCELLED;
    return {.id = status.id,
            .state = state_of_restore(status.state),
            .node = node_of_restore(view, status.node_id),
            .is_stored = status.is_stored,
            .from = status.from,
            .bucket = status.scope.bucket,
            .prefix = status.scope.prefix,
            .into = status.scope.into,
            .key = status.scope.key,
            .as = status.scope.as_key,
            .dry_run = status.is_dry_run,
            .would_overwrite = status.would_overwrite,
            .lost = status.scope.only_lost,
            .doing = base::as_valid_utf8(status.doing),
            .error = is_cancelled ? "it was cancelled" : base::as_valid_utf8(status.error),
            .snapshot = status.snapshot,
            .store = base::as_valid_utf8(status.store),
            .backup = base::as_valid_utf8(status.plan),
            .moment = status.snapshot.empty() ? "" : base::iso8601(status.moment_ms),
            .buckets = status.buckets,
            .users = status.users,
            .versions = status.versions,
            .bytes = status.bytes,
            .restored = status.restored,
            .restored_bytes = status.restored_bytes,
            .present = status.present,
            .repaired = status.repaired,
            .compared = status.compared,
            .unequal = status.unequal,
            .differences = as_texts(status.differences),
            .notes = as_texts(status.notes)};
}

bool is_unfinished(const backup::RestoreStatus& status) {
    if (!status.is_stored) return status.state == proto::BackupRestore::RUNNING;
    return meta::is_unfinished(status.state);
}

struct Source {
    std::string text{};
    proto::BackupPlace place{};
    proto::BackupSecrets secrets{};
};

Task<Result<Source>> source_of_backup(BackupRestoreCall* node, std::string name) {
    CO_TRY_ASSIGN(const meta::BackupPlanEntry entry, co_await find_backup(node, std::move(name)));
    CO_TRY_ASSIGN(proto::BackupSecrets secrets,
                  backup::secrets_to_open_place(*node->transfers, entry.plan));
    co_return Source{backup::text_of(entry.plan.place()), entry.plan.place(), std::move(secrets)};
}

Task<Result<Source>> source_of(BackupRestoreCall* node, std::string name, std::string from,
                               const PlaceFields* access) {
    if (name.empty() == from.empty() || (!name.empty() && !access->password.empty())) {
        co_return fail(Code::kInvalid,
                       "give either the name of a backup, or a place and its password");
    }
    if (!name.empty()) {
        auto stored = co_await source_of_backup(node, std::move(name));
        co_return stored;
    }
    CO_TRY_ASSIGN(proto::BackupPlace place, backup::place_of(from, access->given()));
    co_return Source{std::move(from), std::move(place), backup::secrets_of(access->given())};
}

// A restore pauses the lifecycle of a new bucket. Rules that it gets later must act all the same.
Task<Result<void>> wake_abandoned_buckets(BackupRestoreCall* node) {
    CO_TRY_ASSIGN(const auto buckets, co_await read_on_pool<std::vector<proto::Bucket>>(
                                          node, buckets_without_settings));
    for (const proto::Bucket& bucket : buckets) {
        if (!bucket.lifecycle_rests() || bucket.has_lifecycle()) continue;
        proto::Command command;
        command.mutable_pause_lifecycle()->set_bucket_id(bucket.bucket_id());
        CO_TRY(co_await node->changes()->propose(std::move(command)));
    }
    co_return Result<void>{};
}

// No later restore then gives these buckets the settings of a snapshot.
Task<Result<void>> keep_abandoned_buckets(BackupRestoreCall* node) {
    CO_TRY_ASSIGN(const auto unfinished,
                  co_await read_on_pool<std::vector<UnfinishedRestore>>(node, unfinished_restores));
    if (unfinished.empty() || !unfinished.front().id.empty()) {
        co_return fail(Code::kInvalid, "name the restore to cancel by its id");
    }
    CO_TRY_ASSIGN(const auto buckets, co_await read_on_pool<std::vector<proto::Bucket>>(
                                          node, buckets_without_settings));
    for (const proto::Bucket& bucket : buckets) {
        proto::Command command;
        command.mutable_mark_restored_bucket()->set_bucket_id(bucket.bucket_id());
        command.mutable_mark_restored_bucket()->set_is_done(true);
        CO_TRY(co_await commit(node, std::move(command)));
    }
    co_return Result<void>{};
}

// Returns nullopt if the disks do not tell.
Task<std::optional<backup::RestoreFreeSpace>> room_of_cluster(BackupRestoreCall* node) {
    const ClusterStatus status = co_await cluster_status(node);
    const auto layout = node->metadata->local_view().layout();
    if (!layout || !status.view || !status.view->layout || !status.view->layout->fits_bytes) {
        co_return std::nullopt;
    }
    co_return backup::RestoreFreeSpace{status.view->layout->fits_bytes.value_or(0),
                                       std::max(layout->k(), 1U), layout->m()};
}

}  // namespace
}  // namespace backup_restores

Task<Result<LastBackupRestore>> begin_backup_restore(BackupRestoreCall* node,
                                                     BackupRestoreRequest request) {
    CO_TRY_ASSIGN(
        backup_restores::Source source,
        co_await backup_restores::source_of(node, request.name, request.from, &request.place));
    backup::RestoreParameters order{.from = std::move(source.text),
                                    .place = std::move(source.place),
                                    .secrets = std::move(source.secrets),
                                    .snapshot = request.snapshot,
                                    .plan = request.name,
                                    .scope = {.bucket = request.bucket,
                                              .prefix = request.prefix,
                                              .into = request.into,
                                              .key = request.key,
                                              .as_key = request.as,
                                              .overwrites = request.overwrite,
                                              .only_lost = request.lost},
                                    .is_dry_run = request.dry_run,
                                    .caller = node->caller()};
    // The audit record of this operation has the arguments, so the record of each restored version
    // need not repeat them.
    order.caller.clear_details();
    if (!request.ignore_space) order.room = co_await backup_restores::room_of_cluster(node);
    CO_TRY_ASSIGN(const backup::RestoreStatus begun,
                  co_await node->restorer->begin(std::move(order), node->changes()));
    if (request.dry_run) node->waive_record();
    co_return LastBackupRestore{backup_restores::job_of(node->metadata->local_view(), begun)};
}

Task<Result<LastBackupRestore>> get_backup_restore(BackupRestoreCall* node, Nothing /*request*/) {
    // After a restart, the local rows may lack a restore that was begun.
    CO_TRY_ASSIGN(const meta::View view, co_await node->metadata->view());
    CO_TRY_ASSIGN(const auto statuses, node->restorer->statuses());
    LastBackupRestore last;
    for (const backup::RestoreStatus& status : statuses) {
        last.restore = backup_restores::job_of(view, status);
        if (backup_restores::is_unfinished(status)) last.unfinished.push_back(*last.restore);
    }
    if (!last.unfinished.empty()) co_return last;
    CO_TRY_ASSIGN(const auto note, co_await read_on_pool<std::optional<std::string>>(
                                       node, note_on_buckets_without_settings));
    last.abandoned = note.value_or("");
    co_return last;
}

Task<Result<CancelledBackupRestore>> cancel_backup_restore(BackupRestoreCall* node,
                                                           BackupRestoreId request) {
    if (request.id.empty()) {
        CO_TRY(co_await backup_restores::keep_abandoned_buckets(node));
        co_return CancelledBackupRestore{};
    }
    CO_TRY(co_await node->restorer->cancel(std::move(request.id), node->changes()));
    CO_TRY_ASSIGN(const auto note, co_await read_on_pool<std::optional<std::string>>(
                                       node, note_on_buckets_without_settings));
    if (note) {
        CO_TRY(co_await backup_restores::wake_abandoned_buckets(node));
    }
    co_return CancelledBackupRestore{note.value_or("")};
}

Task<Result<BackupSearchResult>> search_backup(BackupRestoreCall* node,
                                               BackupSearchRequest request) {
    CO_TRY_ASSIGN(
        backup_restores::Source source,
        co_await backup_restores::source_of(node, request.name, request.from, &request.place));
    backup::SnapshotSearch search{.place = std::move(source.place),
                                  .secrets = std::move(source.secrets),
                                  .plan = request.name,
                                  .bucket = request.bucket,
                                  .prefix = request.prefix};
    const auto found = co_await node->restorer->search(std::move(search));
    if (!found) co_return backup::error_of_backup_place(found.error());
    BackupSearchResult result{.truncated = found->has_more,
                              .snapshots = found->snapshots,
                              .problems = backup_restores::as_texts(found->problems)};
    for (const backup::FoundObject& one : found->objects) {
        result.objects.push_back({.key = base::as_valid_utf8(one.key),
                                  .modified = base::iso8601(one.modified_ms),
                                  .size = one.size,
                                  .etag = base::as_valid_utf8(one.etag),
                                  .snapshot = one.snapshot,
                                  .moment = base::iso8601(one.moment_ms),
                                  .deleted = one.is_deleted,
                                  .noncurrent = one.is_older,
                                  .snapshots = one.snapshots});
    }
    co_return result;
}

std::vector<Operation> backup_restore_operations() {
    return {
        declare_operation(
            "BeginBackupRestore", "POST /v1/backups/restore/begin",
            kAuditedChange | kControlSocketOnly | kRefusedWhileStarting | kNodeSpecific,
            begin_backup_restore,
            "Begin to restore the store, a bucket, a prefix or an object from a backup")
            .needs("admin:RestoreBackup")
            .with_audit_text("began a restore from a backup"),
        declare_operation("GetBackupRestore", "POST /v1/backups/restore",
                          kReads | kControlSocketOnly | kRefusedWhileStarting | kNodeSpecific,
                          get_backup_restore, "Say how far the restores from backups are")
            .needs("admin:RestoreBackup"),
        declare_operation(
            "CancelBackupRestore", "POST /v1/backups/restore/cancel",
            kAuditedChange | kControlSocketOnly | kRefusedWhileStarting | kNodeSpecific,
            cancel_backup_restore,
            "Give up an unfinished restore from a backup. What it has restored stays")
            .needs("admin:RestoreBackup")
            .with_audit_text("cancelled a restore from a backup"),
        declare_operation(
            "SearchBackup", "POST /v1/backups/find",
            kReads | kControlSocketOnly | kRefusedWhileStarting | kNodeSpecific | kLongResponse,
            search_backup, "Search the snapshots of a backup for objects")
            .needs("admin:RestoreBackup"),
    };
}

}  // namespace hamster::admin
