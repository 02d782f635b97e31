#include "admin/operation.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <utility>

#include "admin/dispatch.h"
#include "admin/http_server.h"
#include "admin/ops/access.h"
#include "admin/ops/backup.h"
#include "admin/ops/buckets.h"
#include "admin/ops/chosen_pairs.h"
#include "admin/ops/compression.h"
#include "admin/ops/copies.h"
#include "admin/ops/declare/apply.h"
#include "admin/ops/declare/export.h"
#include "admin/ops/disks/disks.h"
#include "admin/ops/encryption.h"
#include "admin/ops/feed/audit_export.h"
#include "admin/ops/feed/audit_reads.h"
#include "admin/ops/feed/events.h"
#include "admin/ops/feed/restore.h"
#include "admin/ops/feed/webhooks.h"
#include "admin/ops/history.h"
#include "admin/ops/layout.h"
#include "admin/ops/live/jobs.h"
#include "admin/ops/live/trace.h"
#include "admin/ops/locks.h"
#include "admin/ops/losses.h"
#include "admin/ops/master_keys.h"
#include "admin/ops/members.h"
#include "admin/ops/metrics.h"
#include "admin/ops/publish.h"
#include "admin/ops/report.h"
#include "admin/ops/rotation.h"
#include "admin/ops/settings.h"
#include "admin/ops/site/consent.h"
#include "admin/ops/site/site_versions.h"
#include "admin/ops/site/sites.h"
#include "admin/ops/status.h"
#include "admin/ops/transfer/import_iam.h"
#include "admin/ops/transfer/imports.h"
#include "admin/ops/transfer/remotes.h"
#include "admin/ops/transfer/replication.h"
#include "admin/ops/unsafe_objects.h"
#include "admin/ops/usage.h"
#include "admin/ops/user_keys.h"
#include "admin/ops/users.h"
#include "admin/request_reader.h"
#include "admin/sent_back.h"
#include "base/assert.h"
#include "iam/fault.h"

namespace hamster::admin {

using runtime::Task;

namespace {

template <class Request>
Result<Request> request_in(std::string body, const Type* listed) {
    if constexpr (HasPayload<Request>) {
        const std::size_t end = std::min(body.find('\n'), body.size());
        TRY_ASSIGN(Request request, read_request<Request>(body.substr(0, end), listed));
        request.payload = std::move(body.erase(0, end + 1));
        return request;
    } else {
        return read_request<Request>(body, listed);
    }
}

// Anybody may send such a field at its default.
Result<void> check_needs_no_socket(const Fields& given, const Fields& defaults) {
    for (std::size_t i = 0; i < given.size(); ++i) {
        const Field& field = given[i];
        if ((field.rules & kNeedsSocket) == 0) continue;
        if (field.type->write(field.value) == field.type->write(defaults[i].value)) continue;
        return std::unexpected(needs_socket(fmt::format("\"{}\"", field.name)));
    }
    return {};
}

// `answer` has the type that the row names, and outlives the task.
Task<std::string> answer_as_text(const Operation* operation, const Call* node, void* answer) {
    auto write = [=] { return boost::json::serialize(operation->answer->write(answer)); };
    if (!operation->has(kLongAnswer)) co_return write();
    std::string text =
        co_await runtime::run_blocking(&node->control->pool, write, runtime::WorkKind::kComputes);
    co_return text;
}

template <class Parts, class Request, class Answer>
Task<Result<std::string>> perform(const Operation* operation, Backend* node, Entrance* entrance,
                                  meta::OnBehalf* asked, std::string body) {
    const Type* const listed = answer_sent_back(*operation, body);
    CO_TRY_ASSIGN(Request request, request_in<Request>(std::move(body), listed));
    const Caller caller = entrance->caller();
    if (caller != nullptr) {
        CO_TRY(check_needs_no_socket(request.fields(), operation->request->fields()));
    }
    if constexpr (HasCaller<Request>) request.caller = caller;
    const auto handler = reinterpret_cast<Handler<Parts, Request, Answer>>(operation->handler);
    Parts parts(node);
    parts.asked = asked;
    parts.entrance = entrance;
    CO_TRY_ASSIGN(auto answer, co_await handler(&parts, std::move(request)));
    std::string text = co_await answer_as_text(operation, &parts, &answer);
    co_return text;
}

// `route`: the method, a space, the path.
template <class Parts, class Request, class Answer>
Operation row(std::string_view name, std::string_view route, std::string_view permission,
              Scope scope, unsigned traits, Handler<Parts, Request, Answer> handler,
              std::string_view summary) {
    const Type* listed = nullptr;
    if constexpr (requires { typename Request::Listed; })
        listed = type_of<typename Request::Listed>();
    std::size_t max_body_bytes = kMaxBodyBytes;
    if constexpr (requires { Request::kMaxBodyBytes; }) max_body_bytes = Request::kMaxBodyBytes;
    return {.name = name,
            .summary = summary,
            .method = route.substr(0, route.find(' ')),
            .path = route.substr(route.find(' ') + 1),
            .permission = permission,
            .scope = scope,
            .traits = traits,
            .request = type_of<Request>(),
            .answer = type_of<Answer>(),
            .max_body_bytes = max_body_bytes,
            .handler = reinterpret_cast<Operation::AnyHandler>(handler),
            .perform = perform<Parts, Request, Answer>,
            .listed = listed};
}

using enum Scope;

// Rows share a permission only if they are steps of the same task.
const Operation kOperations[] = {
    // This node
    row("GetStatus", "GET /v1/status", "admin:GetStatus", kNode, kReads | kAfterStart, get_status,
        "Show the alarms, the cluster and this node"),
    row("StartScrub", "POST /v1/scrub", "admin:StartScrub", kNode, kChanges | kAfterStart,
        start_scrub, "Begin to verify everything that is stored on this node"),
    row("ConfirmMove", "POST /v1/confirm-move", "admin:ConfirmMove", kCluster,
        kChanges | kAfterStart, confirm_move,
        "Say that this store takes the place of the one that it was copied from"),
    row("ResolveHistory", "POST /v1/history", "admin:ResolveHistory", kNode,
        kChanges | kSocketOnly | kAfterStart | kCanLook | kLongAnswer, resolve_history,
        "List, restore or discard what only a second history of the metadata has"),
    row("AcceptDisk", "POST /v1/disk/accept", "admin:AcceptDisk", kNode, kChanges | kAfterStart,
        accept_disk, "Take a disk as healthy, as it is now; try it again if it is down"),
    row("StartBackup", "POST /v1/metadata/backup", "admin:BackUpMetadata", kNode,
        kChanges | kSocketOnly | kAfterStart, start_backup,
        "Begin to write a copy of the metadata into the data directory"),
    row("GetBackup", "POST /v1/metadata/backup/look", "admin:BackUpMetadata", kNode,
        kReads | kSocketOnly | kAfterStart, get_backup, "Say whether the copy is written"),
    row("NoteBackupKept", "POST /v1/metadata/backup/kept", "admin:BackUpMetadata", kNode,
        kChanges | kSocketOnly | kAfterStart, note_backup_kept,
        "Record that the copy was taken out"),

    // All nodes
    row("ListJobs", "POST /v1/jobs", "admin:ListJobs", kCluster, kReads | kAfterStart | kLongAnswer,
        list_jobs, "Show the background work of all nodes"),
    row("TraceRequests", "POST /v1/trace", "admin:TraceRequests", kCluster,
        kReads | kAfterStart | kLongAnswer, trace_requests,
        "Watch the requests of all nodes, and see why one is refused"),
    row("GetReport", "GET /v1/report", "admin:GetReport", kCluster,
        kReads | kAfterStart | kLongAnswer, get_report,
        "Gather what a bug report needs from all nodes"),
    row("GetMetrics", "POST /v1/metrics", "admin:GetMetrics", kCluster,
        kReads | kAfterStart | kLongAnswer, get_metrics, "Show the metrics of all nodes"),
    row("GetMetricsHistory", "POST /v1/metrics/history", "admin:GetMetrics", kCluster,
        kReads | kAfterStart | kLongAnswer, get_metrics_history,
        "Show the main series of up to a day"),

    // Members and the layout
    row("CreateJoinToken", "POST /v1/cluster/token", "admin:CreateJoinToken", kCluster, kChanges,
        create_join_token, "Make a token with which one new node can join"),
    row("CanStopNode", "POST /v1/cluster/can-stop", "admin:CanStopNode", kCluster, kReads,
        can_stop_node, "Say whether a node, a host or a zone can be stopped safely"),
    row("TransferLeadership", "POST /v1/cluster/transfer", "admin:TransferLeadership", kCluster,
        kChanges, transfer_leadership,
        "Make another voter the leader; with an empty name, the leader chooses"),
    row("RemoveNode", "POST /v1/cluster/remove", "admin:RemoveNode", kCluster, kChanges,
        remove_node, "Take a drained node out of the cluster for good"),
    row("DrainNode", "POST /v1/cluster/drain", "admin:DrainNode", kCluster, kChanges, drain_node,
        "Begin to move all shards off a node"),
    row("UndrainNode", "POST /v1/cluster/undrain", "admin:UndrainNode", kCluster, kChanges,
        undrain_node, "Cancel a drain"),
    row("Optimize", "POST /v1/cluster/optimize", "admin:Optimize", kCluster, kChanges | kCanLook,
        optimize, "Store older objects in the profile of new ones. `do`: start, look or stop"),
    row("SetProfile", "POST /v1/cluster/profile", "admin:SetProfile", kCluster, kChanges,
        set_profile, "Choose the profile of new objects: k+m, or auto"),

    // Disks
    row("ListDisks", "POST /v1/disks", "admin:ListDisks", kCluster,
        kReads | kLongAnswer | kAfterStart, list_disks, "Show the disks of all nodes"),
    row("ListFreePaths", "POST /v1/disks/free", "admin:ListDisks", kCluster, kReads | kAfterStart,
        list_free_paths, "Show the empty directories that can become disks of a node"),
    row("AddDisk", "POST /v1/disks/add", "admin:AddDisk", kCluster, kChanges | kAfterStart,
        add_disk, "Give a node another disk"),
    row("ReplaceDisk", "POST /v1/disks/replace", "admin:ReplaceDisk", kCluster,
        kChanges | kAfterStart, replace_disk, "Add a disk that takes the place of another one"),
    row("DrainDisk", "POST /v1/disks/drain", "admin:DrainDisk", kCluster, kChanges | kAfterStart,
        drain_disk, "Begin to move all shards off a disk"),
    row("UndrainDisk", "POST /v1/disks/undrain", "admin:UndrainDisk", kCluster,
        kChanges | kAfterStart, undrain_disk, "Cancel the drain of a disk"),
    row("RemoveDisk", "POST /v1/disks/remove", "admin:RemoveDisk", kCluster, kChanges | kAfterStart,
        remove_disk, "Take a drained or rebuilt disk out of its node for good"),

    // Objects that are at risk or lost
    row("ListUnsafeObjects", "POST /v1/objects/unsafe", "admin:ListUnsafeObjects", kCluster, kReads,
        list_unsafe_objects, "List objects that are at risk or lost"),
    row("ListLosses", "POST /v1/losses", "admin:ListLosses", kCluster, kReads | kAfterStart,
        list_losses, "List the lost versions that were put back or accepted"),
    row("AcceptLoss", "POST /v1/losses/accept", "admin:AcceptLoss", kCluster,
        kChanges | kSocketOnly | kAfterStart, accept_loss, "Go on without a lost version"),
    row("BeginPutBack", "POST /v1/losses/put-back", "admin:PutBack", kNode,
        kChanges | kSocketOnly | kAfterStart, begin_put_back,
        "Begin to put a lost version back from a copy"),
    row("PutBackPiece", "POST /v1/losses/piece", "admin:PutBack", kNode,
        kChanges | kSocketOnly | kPiece | kAfterStart, put_back_piece,
        "Send the piece of the copy that the node wants next"),

    // A bucket as it was
    row("PreviewRestore", "POST /v1/restore/preview", "admin:GetRestore", kCluster,
        kReads | kAfterStart | kLongAnswer, preview_restore,
        "Say what a restore of a bucket to a past moment would change"),
    row("BeginRestore", "POST /v1/restore/begin", "admin:RestoreBucket", kCluster,
        kChanges | kAfterStart, begin_restore, "Begin to bring a bucket back to a past moment"),
    row("GetRestore", "POST /v1/restore", "admin:GetRestore", kCluster, kReads | kAfterStart,
        get_restore, "Say how far the restore of a bucket is, or how the last one ended"),
    row("StopRestore", "POST /v1/restore/stop", "admin:RestoreBucket", kCluster,
        kChanges | kAfterStart, stop_restore, "Stop a restore; what is restored stays so"),

    // Buckets
    row("ListBuckets", "POST /v1/buckets", "admin:ListBuckets", kCluster,
        kReads | kLongAnswer | kAfterStart, list_buckets,
        "List buckets, and say where applications reach them"),
    row("CreateBucket", "POST /v1/buckets/create", "admin:CreateBucket", kCluster,
        kChanges | kAfterStart, create_bucket, "Make a bucket, with your rights in S3"),
    row("DeleteBucket", "POST /v1/buckets/delete", "admin:DeleteBucket", kCluster,
        kChanges | kAfterStart, delete_bucket, "Delete an empty bucket, with your rights in S3"),

    // Websites
    row("Publish", "POST /v1/publish", "admin:Publish", kCluster, kChanges | kCanLook | kAfterStart,
        publish_bucket,
        "Make a bucket a public website, with your rights in S3. `do`: on, off or look"),

    // Object lock
    row("GetRetentionReport", "POST /v1/retention", "admin:GetRetentionReport", kCluster,
        kReads | kLongAnswer, get_retention_report, "List what is locked in a bucket"),
    row("GetBucketHold", "POST /v1/retention/hold", "admin:GetBucketHold", kCluster, kReads,
        get_bucket_hold, "Say whether a bucket is held because the metadata went back"),
    row("ReleaseBucket", "POST /v1/retention/release", "admin:ReleaseBucket", kCluster,
        kChanges | kSocketOnly, release_bucket, "Let versions of a held bucket be deleted again"),
    row("AcceptTime", "POST /v1/time/accept", "admin:AcceptTime", kCluster, kChanges | kSocketOnly,
        accept_time, "Let locks count time that the clocks leapt over"),
    row("ResetDates", "POST /v1/time/reset", "admin:ResetDates", kCluster, kChanges | kSocketOnly,
        reset_dates, "Set dates back after a clock was ahead"),

    // The feed
    row("ReadEvents", "POST /v1/events", "admin:ReadEvents", kCluster,
        kReads | kAfterStart | kLongAnswer, read_events,
        "Read the records of all changes in their order, from a sequence on"),
    row("SearchAudit", "POST /v1/audit", "admin:SearchAudit", kCluster,
        kReads | kAfterStart | kLongAnswer, search_audit,
        "Find out who changed what, and when; the newest first"),
    row("SetAuditReads", "POST /v1/audit/reads", "admin:SetAuditReads", kCluster,
        kChanges | kCanLook | kAfterStart, set_audit_reads,
        "Record who reads a bucket, in the audit export. `do`: on, off or look"),

    // Users and their keys
    row("ListUsers", "GET /v1/users", "admin:ListUsers", kCluster, kReads | kLongAnswer, list_users,
        "List users and their keys"),
    row("CreateUser", "POST /v1/users/create", "admin:CreateUser", kCluster, kChanges, create_user,
        "Make a user with a key pair"),
    row("CreateUserWithPair", "POST /v1/users/create-with-pair", "admin:CreateUser", kCluster,
        kChanges, create_user_with_pair, "Make a user with a key pair that exists already"),
    row("Apply", "POST /v1/declaration/apply", "admin:Apply", kCluster,
        kChanges | kAfterStart | kLongAnswer, apply_file, "Make the store match a declaration"),
    row("ImportUsers", "POST /v1/imports/iam", "admin:ImportUsers", kCluster,
        kChanges | kAfterStart | kLongAnswer, import_iam,
        "Take over the users, keys, groups and policies of a MinIO"),
    row("DisableUser", "POST /v1/users/disable", "admin:DisableUser", kCluster, kChanges,
        disable_user, "Refuse a user's requests"),
    row("EnableUser", "POST /v1/users/enable", "admin:EnableUser", kCluster, kChanges, enable_user,
        "Accept a user's requests again"),
    row("DeleteUser", "POST /v1/users/delete", "admin:DeleteUser", kCluster, kChanges, delete_user,
        "Delete a user and all keys of the user"),
    row("CreateKey", "POST /v1/keys/create", "admin:CreateKey", kCluster, kChanges, create_key,
        "Make another key pair for a user"),
    row("CreateLimitedKey", "POST /v1/keys/create-limited", "admin:CreateKey", kCluster, kChanges,
        create_limited_key, "Make a key pair with a policy or an end"),
    row("CreateKeyWithPair", "POST /v1/keys/create-with-pair", "admin:CreateKey", kCluster,
        kChanges, create_key_with_pair, "Give a user a key pair that exists already"),
    row("ListKeys", "POST /v1/keys", "admin:ListUsers", kCluster, kReads | kLongAnswer,
        list_user_keys, "List keys, with their names and when they were last used"),
    row("RenameKey", "POST /v1/keys/rename", "admin:CreateKey", kCluster, kChanges, rename_key,
        "Give a key another name, or none"),
    row("RevokeKey", "POST /v1/keys/revoke", "admin:RevokeKey", kCluster, kChanges, revoke_key,
        "Delete one key pair"),
    row("RevokeKeyWithMade", "POST /v1/keys/revoke-with-made", "admin:RevokeKey", kCluster,
        kChanges, revoke_key_with_made, "Delete a key pair, and all that were made with it"),

    // Usage and quotas
    row("ListBucketUsage", "POST /v1/usage/buckets", "admin:ListUsage", kCluster,
        kReads | kLongAnswer, list_bucket_usage, "List what each bucket holds"),
    row("ListOwnerUsage", "POST /v1/usage/owners", "admin:ListUsage", kCluster,
        kReads | kLongAnswer, list_owner_usage, "List what each owner holds"),
    row("ListQuotas", "POST /v1/quotas", "admin:ListQuotas", kCluster, kReads | kLongAnswer,
        list_quotas, "List the quotas, and how much of each is used"),
    row("SetQuota", "POST /v1/quotas/set", "admin:SetQuota", kCluster, kChanges, set_quota,
        "Set or remove limits. `of`: bucket or user"),
    row("ClearQuota", "POST /v1/quotas/clear", "admin:ClearQuota", kCluster, kChanges, clear_quota,
        "Take all limits of a bucket or a user away"),

    // Imports
    row("BeginImport", "POST /v1/imports/begin", "admin:Import", kCluster, kChanges | kAfterStart,
        begin_import, "Try another store, and begin to copy its buckets"),
    row("ListImports", "GET /v1/imports", "admin:GetImport", kCluster, kReads | kAfterStart,
        list_imports, "List the last imports"),
    row("GetImport", "POST /v1/imports/get", "admin:GetImport", kCluster, kReads | kAfterStart,
        get_import, "Say how far an import is or how it ended, and whether it fits"),
    row("ListImportBuckets", "POST /v1/imports/buckets", "admin:GetImport", kCluster,
        kReads | kAfterStart | kLongAnswer, list_import_buckets,
        "List the buckets of an import, with their counts and digests"),
    row("ListImportFindings", "POST /v1/imports/findings", "admin:GetImport", kCluster,
        kReads | kAfterStart | kLongAnswer, list_import_findings,
        "List what an import has not kept, and what differs"),
    row("GetImportReport", "POST /v1/imports/report", "admin:GetImport", kCluster,
        kReads | kAfterStart | kLongAnswer, get_import_report,
        "Write the next piece of the report of an import"),
    row("LimitImport", "POST /v1/imports/limit", "admin:Import", kCluster, kChanges | kAfterStart,
        limit_import, "Change how many bytes per second the import reads"),
    row("StopImport", "POST /v1/imports/stop", "admin:Import", kCluster, kChanges | kAfterStart,
        stop_import, "Stop the import; what is copied stays"),
    row("WakeLifecycle", "POST /v1/imports/wake", "admin:Import", kCluster, kChanges | kAfterStart,
        wake_lifecycle, "Let lifecycle rules act on a bucket whose import is not complete"),

    // The audit export
    row("GetAuditExport", "GET /v1/audit/export", "admin:GetAuditExport", kCluster,
        kReads | kAfterStart, get_audit_export,
        "Show where the audit log is exported to, how far, and the public key"),
    row("SetAuditExport", "POST /v1/audit/export/set", "admin:SetAuditExport", kCluster,
        kChanges | kAfterStart, set_audit_export,
        "Test a locked bucket, and export the audit log to it from now on"),
    row("StopAuditExport", "POST /v1/audit/export/off", "admin:SetAuditExport", kCluster,
        kChanges | kAfterStart, stop_audit_export, "Stop the export of the audit log"),

    // Webhooks
    row("ListWebhooks", "GET /v1/webhooks", "admin:ListWebhooks", kCluster,
        kReads | kAfterStart | kLongAnswer, list_webhooks,
        "List the webhooks, what waits for them, and their buckets"),
    row("AddWebhook", "POST /v1/webhooks/add", "admin:PutWebhook", kCluster, kChanges | kAfterStart,
        add_webhook, "Name a receiver to which buckets can send their events"),
    row("ChangeWebhook", "POST /v1/webhooks/change", "admin:PutWebhook", kCluster,
        kChanges | kAfterStart, change_webhook,
        "Change a webhook. What is not given stays, and so do the events that wait"),
    row("TestWebhook", "POST /v1/webhooks/test", "admin:TestWebhook", kCluster,
        kChanges | kAfterStart, test_webhook, "Send a test event, and say what came of it"),
    row("SkipWebhookEvents", "POST /v1/webhooks/skip", "admin:SkipWebhookEvents", kCluster,
        kChanges | kAfterStart, skip_webhook_events, "Give up events that wait for a webhook"),
    row("DeleteWebhook", "POST /v1/webhooks/remove", "admin:DeleteWebhook", kCluster,
        kChanges | kAfterStart, remove_webhook, "Remove a webhook"),

    // The versions of a second site
    row("ListOnlyHere", "POST /v1/site/only-here", "admin:ListOnlyHere", kCluster,
        kReads | kAfterStart | kLongAnswer, list_only_here,
        "List one page of the versions that only this second site has"),
    row("ListSiteAllowances", "GET /v1/site/allowances", "admin:ListSiteAllowances", kCluster,
        kReads | kAfterStart, list_site_allowances,
        "List what this second site lets happen in its buckets without asking"),
    row("AllowAtSite", "POST /v1/site/allow", "admin:AllowAtSite", kCluster, kChanges | kAfterStart,
        allow_at_site, "Set what this second site lets happen in a bucket without asking"),
    // Sites
    row("GetSite", "GET /v1/site", "admin:GetSite", kCluster, kReads | kAfterStart, get_site,
        "Show both sites, and whether the second can take over"),
    row("PairSite", "POST /v1/site/pair", "admin:PairSite", kCluster, kChanges | kAfterStart,
        pair_site, "Become a first site and get a token, or become a second site by one"),
    row("SetSite", "POST /v1/site/set", "admin:SetSite", kCluster, kChanges | kAfterStart, set_site,
        "Change the address of the second site, its CA or its rate"),
    row("UnpairSite", "POST /v1/site/unpair", "admin:UnpairSite", kCluster, kChanges | kAfterStart,
        unpair_site, "End the pairing. Nothing is deleted"),
    row("PromoteSite", "POST /v1/site/promote", "admin:PromoteSite", kCluster,
        kChanges | kAfterStart, promote_site, "Say what has not arrived, and take writes here"),
    row("HandOverSite", "POST /v1/site/hand-over", "admin:HandOverSite", kCluster,
        kChanges | kAfterStart, hand_over_site, "Stop writes, so that a promotion loses nothing"),
    row("LeaveOutOfSite", "POST /v1/site/leave-out", "admin:LeaveOutOfSite", kCluster,
        kChanges | kAfterStart, leave_out_of_site, "Keep a bucket from the second site, or not"),
    // Consent at a second site
    row("ListSiteConsent", "POST /v1/site/consent", "admin:ListSiteConsent", kCluster,
        kReads | kLongAnswer, list_consent,
        "List what of the first site has not followed to this one"),
    row("DecideSiteConsent", "POST /v1/site/consent/decide", "admin:DecideSiteConsent", kCluster,
        kChanges, decide_consent, "Accept or refuse changes of the first site, by their digests"),

    // Replication
    row("ListRemotes", "GET /v1/remotes", "admin:ListRemotes", kCluster, kReads | kAfterStart,
        list_remotes, "List the stores to which buckets can be replicated"),
    row("AddRemote", "POST /v1/remotes/add", "admin:PutRemote", kCluster, kChanges | kAfterStart,
        add_remote, "Name another store, with a key pair for it"),
    row("SetRemote", "POST /v1/remotes/set", "admin:PutRemote", kCluster, kChanges | kAfterStart,
        set_remote, "Change a remote. What is not given stays"),
    row("DeleteRemote", "POST /v1/remotes/remove", "admin:DeleteRemote", kCluster,
        kChanges | kAfterStart, remove_remote, "Remove a remote that no bucket uses"),
    row("GetReplication", "POST /v1/replication", "admin:GetReplication", kCluster,
        kReads | kAfterStart | kLongAnswer, get_replication,
        "Show what each link owes its remote, what has failed, and which buckets take replicas"),
    row("VerifyReplication", "POST /v1/replication/verify", "admin:GetReplication", kCluster,
        kReads | kAfterStart | kLongAnswer, verify_replication,
        "Compare one page of a bucket with its copy at a remote"),
    row("AddReplication", "POST /v1/replication/add", "admin:SetReplication", kCluster,
        kChanges | kAfterStart, add_replication,
        "Test the bucket of a remote, and add a rule that copies to it"),
    row("RemoveReplication", "POST /v1/replication/remove", "admin:SetReplication", kCluster,
        kChanges | kAfterStart, remove_replication, "Remove the rules that copy to a remote"),
    row("MendReplication", "POST /v1/replication/mend", "admin:SetReplication", kCluster,
        kChanges | kAfterStart, mend_replication, "Offer every version to the remote again"),
    row("SkipReplication", "POST /v1/replication/skip", "admin:SetReplication", kCluster,
        kChanges | kAfterStart, skip_replication, "Give up versions that cannot be copied"),
    row("AcceptReplicas", "POST /v1/replication/accept", "admin:AcceptReplicas", kCluster,
        kChanges | kAfterStart, accept_replicas,
        "Let a bucket take replicas from one user, or from nobody"),

    // Policies, groups and OpenID providers
    row("ListPolicies", "GET /v1/policies", "admin:ListPolicies", kCluster, kReads | kLongAnswer,
        list_policies, "List the policies, and who has them"),
    row("PutPolicy", "POST /v1/policies/put", "admin:PutPolicy", kCluster, kChanges, put_policy,
        "Make or replace a policy"),
    row("DeletePolicy", "POST /v1/policies/delete", "admin:DeletePolicy", kCluster, kChanges,
        delete_policy, "Delete a policy that nobody has"),
    row("AttachPolicy", "POST /v1/policies/attach", "admin:AttachPolicy", kCluster, kChanges,
        attach_policy, "Give a policy to a user or a group"),
    row("DetachPolicy", "POST /v1/policies/detach", "admin:DetachPolicy", kCluster, kChanges,
        detach_policy, "Take a policy from a user or a group"),
    row("TestPolicies", "POST /v1/policies/test", "admin:TestPolicies", kCluster, kReads,
        test_policies, "Say whether a user may do something, and why"),
    row("ListGroups", "GET /v1/groups", "admin:ListGroups", kCluster, kReads | kLongAnswer,
        list_groups, "List the groups, their users and policies"),
    row("CreateGroup", "POST /v1/groups/create", "admin:CreateGroup", kCluster, kChanges,
        create_group, "Make a group of users"),
    row("DeleteGroup", "POST /v1/groups/delete", "admin:DeleteGroup", kCluster, kChanges,
        delete_group, "Delete a group that has no users"),
    row("AddToGroup", "POST /v1/groups/add", "admin:AddToGroup", kCluster, kChanges, add_to_group,
        "Put a user into a group"),
    row("RemoveFromGroup", "POST /v1/groups/remove", "admin:RemoveFromGroup", kCluster, kChanges,
        remove_from_group, "Take a user out of a group"),
    row("ListProviders", "GET /v1/providers", "admin:ListProviders", kCluster, kReads | kLongAnswer,
        list_providers, "List the OpenID providers"),
    row("PutProvider", "POST /v1/providers/put", "admin:PutProvider", kCluster, kChanges,
        put_provider, "Accept the tokens of an OpenID provider; its name is its URL"),
    row("DeleteProvider", "POST /v1/providers/delete", "admin:DeleteProvider", kCluster, kChanges,
        delete_provider, "Accept the tokens of a provider no longer"),

    // Settings
    row("ExportDeclaration", "POST /v1/declaration", "admin:ExportDeclaration", kCluster,
        kReads | kLongAnswer, export_declaration,
        "Write buckets, users and settings as a file, without secrets. Needs all admin actions"),
    row("GetSettings", "GET /v1/settings", "admin:GetSettings", kCluster, kReads, get_settings,
        "Show what holds for the whole cluster"),
    row("SetSetting", "POST /v1/settings/set", "admin:SetSetting", kCluster, kChanges, set_setting,
        "Change what holds for the whole cluster"),
    row("GetCompression", "POST /v1/compression", "admin:GetCompression", kCluster,
        kReads | kAfterStart, get_compression,
        "Show which new objects of a bucket or of the cluster are compressed"),
    row("SetCompression", "POST /v1/compression/set", "admin:SetCompression", kCluster,
        kChanges | kAfterStart, set_compression,
        "Compress new objects of a bucket or of the cluster"),

    // Encryption, and the secrets of the cluster
    row("SetEncryption", "POST /v1/encryption", "admin:SetEncryption", kCluster,
        kChanges | kCanLook | kAfterStart, set_encryption,
        "Encrypt all objects. `do`: on or off for new ones; existing, look or stop for older"),
    row("ListMasterKeys", "GET /v1/master-keys", "admin:ListMasterKeys", kCluster,
        kReads | kAfterStart | kLongAnswer, list_master_keys,
        "List the master keys, and how much they encrypt"),
    row("CreateMasterKey", "POST /v1/master-keys/create", "admin:CreateMasterKey", kCluster,
        kChanges | kAfterStart, create_master_key,
        "Make a key with which clients can encrypt objects"),
    row("RotateMasterKey", "POST /v1/master-keys/rotate", "admin:RotateMasterKey", kCluster,
        kChanges | kAfterStart, rotate_master_key,
        "Begin to replace a master key; the cluster's own has an empty name"),
    row("DisableMasterKey", "POST /v1/master-keys/disable", "admin:DisableMasterKey", kCluster,
        kChanges | kAfterStart, disable_master_key, "Refuse to use a master key"),
    row("EnableMasterKey", "POST /v1/master-keys/enable", "admin:EnableMasterKey", kCluster,
        kChanges | kAfterStart, enable_master_key, "Use a master key again"),
    row("RotateSecret", "POST /v1/rotate-secret", "admin:RotateSecret", kCluster, kChanges,
        rotate_secret, "Begin to replace the secret of the cluster"),
    row("RotateCa", "POST /v1/rotate-ca", "admin:RotateCa", kCluster, kChanges, rotate_ca,
        "Begin to give all nodes certificates of a new CA"),
    row("GetRotation", "GET /v1/rotation", "admin:GetRotation", kCluster, kReads, get_rotation,
        "Say how far the rotation of the secret or the CA is"),
};

}  // namespace

Error needs_socket(std::string_view what) {
    const iam::Fault fault(
        iam::kAccessDenied,
        fmt::format("{} is only for the control socket: run the command on a node, with -data-dir",
                    what));
    return fault.as_error();
}

std::span<const Operation> operations() { return kOperations; }

const Operation* operation_at(std::string_view path) {
    const Operation* const found = std::ranges::find(kOperations, path, &Operation::path);
    return found == std::end(kOperations) ? nullptr : found;
}

const Operation& operation_with(Operation::AnyHandler handler) {
    const Operation* const found = std::ranges::find(kOperations, handler, &Operation::handler);
    HAMSTER_ASSERT(found != std::end(kOperations));
    return *found;
}

}  // namespace hamster::admin
