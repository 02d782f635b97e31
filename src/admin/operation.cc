#include "admin/operation.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <type_traits>
#include <utility>

#include "admin/backend.h"
#include "admin/http_server.h"
#include "admin/ops/access.h"
#include "admin/ops/backup.h"
#include "admin/ops/disk.h"
#include "admin/ops/encryption.h"
#include "admin/ops/layout.h"
#include "admin/ops/locks.h"
#include "admin/ops/losses.h"
#include "admin/ops/master_keys.h"
#include "admin/ops/members.h"
#include "admin/ops/metrics.h"
#include "admin/ops/rotation.h"
#include "admin/ops/settings.h"
#include "admin/ops/status.h"
#include "admin/ops/unsafe_objects.h"
#include "admin/ops/usage.h"
#include "admin/ops/users.h"
#include "base/assert.h"
#include "iam/fault.h"

namespace hamster::admin {

using runtime::Task;

namespace {

// Null if `text` is not JSON.
boost::json::value parsed_or_null(std::string_view text) {
    boost::system::error_code ignored;
    return boost::json::parse(text, ignored);
}

template <class Request>
Result<Request> request_in(std::string body) {
    if constexpr (std::is_same_v<Request, Nothing>) {
        return Nothing{};  // whatever the body is
    } else if constexpr (HasPayload<Request>) {
        const std::size_t end = std::min(body.find('\n'), body.size());
        TRY_ASSIGN(Request request, from_json<Request>(parsed_or_null(body.substr(0, end))));
        request.payload = std::move(body.erase(0, end + 1));
        return request;
    } else {
        return from_json<Request>(parsed_or_null(body));
    }
}

// Judges the values that the handler gets, not the JSON: reading is lenient.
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
Task<std::string> answer_as_text(const Operation* operation, Backend* node, void* answer) {
    auto write = [=] { return boost::json::serialize(operation->answer->write(answer)); };
    if (!operation->has(kLongAnswer)) co_return write();
    std::string text =
        co_await runtime::run_blocking(&node->control->pool, write, runtime::WorkKind::kComputes);
    co_return text;
}

template <class Request, class Answer>
Task<Result<std::string>> perform(const Operation* operation, Backend* node, Caller caller,
                                  std::string body) {
    CO_TRY_ASSIGN(Request request, request_in<Request>(std::move(body)));
    if (caller != nullptr) {
        CO_TRY(check_needs_no_socket(request.fields(), operation->request->fields()));
    }
    if constexpr (HasCaller<Request>) request.caller = caller;
    const auto handler = reinterpret_cast<Handler<Request, Answer>>(operation->handler);
    auto answer = co_await handler(node, std::move(request));
    CO_TRY(answer);
    std::string text = co_await answer_as_text(operation, node, &*answer);
    co_return text;
}

// `route`: the method, a space, the path.
template <class Request, class Answer>
Operation row(std::string_view name, std::string_view route, std::string_view permission,
              Scope scope, unsigned traits, Handler<Request, Answer> handler) {
    std::size_t max_body_bytes = kMaxBodyBytes;
    if constexpr (HasPayload<Request>) max_body_bytes = Request::kMaxBodyBytes;
    return {.name = name,
            .method = route.substr(0, route.find(' ')),
            .path = route.substr(route.find(' ') + 1),
            .permission = permission,
            .scope = scope,
            .traits = traits,
            .request = type_of<Request>(),
            .answer = type_of<Answer>(),
            .max_body_bytes = max_body_bytes,
            .handler = reinterpret_cast<Operation::AnyHandler>(handler),
            .perform = perform<Request, Answer>};
}

using enum Scope;

// Rows share a permission only if they are steps of the same task.
const Operation kOperations[] = {
    // This node
    row("GetStatus", "GET /v1/status", "admin:GetStatus", kNode, kReads | kAfterStart, get_status),
    row("StartScrub", "POST /v1/scrub", "admin:StartScrub", kNode, kChanges | kAfterStart,
        start_scrub),
    row("AcceptDisk", "POST /v1/disk/accept", "admin:AcceptDisk", kNode, kChanges | kAfterStart,
        accept_disk),
    row("StartBackup", "POST /v1/metadata/backup", "admin:BackUpMetadata", kNode,
        kChanges | kSocketOnly | kAfterStart, start_backup),
    row("GetBackup", "POST /v1/metadata/backup/look", "admin:BackUpMetadata", kNode,
        kReads | kSocketOnly | kAfterStart, get_backup),
    row("NoteBackupKept", "POST /v1/metadata/backup/kept", "admin:BackUpMetadata", kNode,
        kChanges | kSocketOnly | kAfterStart, note_backup_kept),

    // Metrics
    row("GetMetrics", "POST /v1/metrics", "admin:GetMetrics", kCluster,
        kReads | kAfterStart | kLongAnswer, get_metrics),
    row("GetMetricsHistory", "POST /v1/metrics/history", "admin:GetMetrics", kCluster,
        kReads | kAfterStart | kLongAnswer, get_metrics_history),

    // Members and the layout
    row("CreateJoinToken", "POST /v1/cluster/token", "admin:CreateJoinToken", kCluster, kChanges,
        create_join_token),
    row("CanStopNode", "POST /v1/cluster/can-stop", "admin:CanStopNode", kCluster, kReads,
        can_stop_node),
    row("TransferLeadership", "POST /v1/cluster/transfer", "admin:TransferLeadership", kCluster,
        kChanges, transfer_leadership),
    row("RemoveNode", "POST /v1/cluster/remove", "admin:RemoveNode", kCluster, kChanges,
        remove_node),
    row("DrainNode", "POST /v1/cluster/drain", "admin:DrainNode", kCluster, kChanges, drain_node),
    row("UndrainNode", "POST /v1/cluster/undrain", "admin:UndrainNode", kCluster, kChanges,
        undrain_node),
    row("Optimize", "POST /v1/cluster/optimize", "admin:Optimize", kCluster, kChanges | kCanLook,
        optimize),
    row("SetProfile", "POST /v1/cluster/profile", "admin:SetProfile", kCluster, kChanges,
        set_profile),

    // Objects that are at risk or lost
    row("ListUnsafeObjects", "POST /v1/objects/unsafe", "admin:ListUnsafeObjects", kCluster, kReads,
        list_unsafe_objects),
    row("ListLosses", "POST /v1/losses", "admin:ListLosses", kCluster, kReads | kAfterStart,
        list_losses),
    row("AcceptLoss", "POST /v1/losses/accept", "admin:AcceptLoss", kCluster,
        kChanges | kSocketOnly | kAfterStart, accept_loss),
    row("BeginPutBack", "POST /v1/losses/put-back", "admin:PutBack", kNode,
        kChanges | kSocketOnly | kAfterStart, begin_put_back),
    row("PutBackPiece", "POST /v1/losses/piece", "admin:PutBack", kNode,
        kChanges | kSocketOnly | kPiece | kAfterStart, put_back_piece),

    // Object lock
    row("GetRetentionReport", "POST /v1/retention", "admin:GetRetentionReport", kCluster,
        kReads | kLongAnswer, get_retention_report),
    row("GetBucketHold", "POST /v1/retention/hold", "admin:GetBucketHold", kCluster, kReads,
        get_bucket_hold),
    row("ReleaseBucket", "POST /v1/retention/release", "admin:ReleaseBucket", kCluster,
        kChanges | kSocketOnly, release_bucket),
    row("AcceptTime", "POST /v1/time/accept", "admin:AcceptTime", kCluster, kChanges | kSocketOnly,
        accept_time),

    // Users and their keys
    row("ListUsers", "GET /v1/users", "admin:ListUsers", kCluster, kReads | kLongAnswer,
        list_users),
    row("CreateUser", "POST /v1/users/create", "admin:CreateUser", kCluster, kChanges, create_user),
    row("DisableUser", "POST /v1/users/disable", "admin:DisableUser", kCluster, kChanges,
        disable_user),
    row("EnableUser", "POST /v1/users/enable", "admin:EnableUser", kCluster, kChanges, enable_user),
    row("DeleteUser", "POST /v1/users/delete", "admin:DeleteUser", kCluster, kChanges, delete_user),
    row("CreateKey", "POST /v1/keys/create", "admin:CreateKey", kCluster, kChanges, create_key),
    row("CreateLimitedKey", "POST /v1/keys/create-limited", "admin:CreateKey", kCluster, kChanges,
        create_limited_key),
    row("RevokeKey", "POST /v1/keys/revoke", "admin:RevokeKey", kCluster, kChanges, revoke_key),

    // Usage and quotas
    row("ListBucketUsage", "POST /v1/usage/buckets", "admin:ListUsage", kCluster,
        kReads | kLongAnswer, list_bucket_usage),
    row("ListOwnerUsage", "POST /v1/usage/owners", "admin:ListUsage", kCluster,
        kReads | kLongAnswer, list_owner_usage),
    row("ListQuotas", "POST /v1/quotas", "admin:ListQuotas", kCluster, kReads | kLongAnswer,
        list_quotas),
    row("SetQuota", "POST /v1/quotas/set", "admin:SetQuota", kCluster, kChanges, set_quota),
    row("ClearQuota", "POST /v1/quotas/clear", "admin:ClearQuota", kCluster, kChanges, clear_quota),

    // Policies, groups and OpenID providers
    row("ListPolicies", "GET /v1/policies", "admin:ListPolicies", kCluster, kReads | kLongAnswer,
        list_policies),
    row("PutPolicy", "POST /v1/policies/put", "admin:PutPolicy", kCluster, kChanges, put_policy),
    row("DeletePolicy", "POST /v1/policies/delete", "admin:DeletePolicy", kCluster, kChanges,
        delete_policy),
    row("AttachPolicy", "POST /v1/policies/attach", "admin:AttachPolicy", kCluster, kChanges,
        attach_policy),
    row("DetachPolicy", "POST /v1/policies/detach", "admin:DetachPolicy", kCluster, kChanges,
        detach_policy),
    row("TestPolicies", "POST /v1/policies/test", "admin:TestPolicies", kCluster, kReads,
        test_policies),
    row("ListGroups", "GET /v1/groups", "admin:ListGroups", kCluster, kReads | kLongAnswer,
        list_groups),
    row("CreateGroup", "POST /v1/groups/create", "admin:CreateGroup", kCluster, kChanges,
        create_group),
    row("DeleteGroup", "POST /v1/groups/delete", "admin:DeleteGroup", kCluster, kChanges,
        delete_group),
    row("AddToGroup", "POST /v1/groups/add", "admin:AddToGroup", kCluster, kChanges, add_to_group),
    row("RemoveFromGroup", "POST /v1/groups/remove", "admin:RemoveFromGroup", kCluster, kChanges,
        remove_from_group),
    row("ListProviders", "GET /v1/providers", "admin:ListProviders", kCluster, kReads | kLongAnswer,
        list_providers),
    row("PutProvider", "POST /v1/providers/put", "admin:PutProvider", kCluster, kChanges,
        put_provider),
    row("DeleteProvider", "POST /v1/providers/delete", "admin:DeleteProvider", kCluster, kChanges,
        delete_provider),

    // Settings
    row("GetSettings", "GET /v1/settings", "admin:GetSettings", kCluster, kReads, get_settings),
    row("SetSetting", "POST /v1/settings/set", "admin:SetSetting", kCluster, kChanges, set_setting),

    // Encryption, and the secrets of the cluster
    row("SetEncryption", "POST /v1/encryption", "admin:SetEncryption", kCluster,
        kChanges | kCanLook | kAfterStart, set_encryption),
    row("ListMasterKeys", "GET /v1/master-keys", "admin:ListMasterKeys", kCluster,
        kReads | kAfterStart | kLongAnswer, list_master_keys),
    row("CreateMasterKey", "POST /v1/master-keys/create", "admin:CreateMasterKey", kCluster,
        kChanges | kAfterStart, create_master_key),
    row("RotateMasterKey", "POST /v1/master-keys/rotate", "admin:RotateMasterKey", kCluster,
        kChanges | kAfterStart, rotate_master_key),
    row("DisableMasterKey", "POST /v1/master-keys/disable", "admin:DisableMasterKey", kCluster,
        kChanges | kAfterStart, disable_master_key),
    row("EnableMasterKey", "POST /v1/master-keys/enable", "admin:EnableMasterKey", kCluster,
        kChanges | kAfterStart, enable_master_key),
    row("RotateSecret", "POST /v1/rotate-secret", "admin:RotateSecret", kCluster, kChanges,
        rotate_secret),
    row("RotateCa", "POST /v1/rotate-ca", "admin:RotateCa", kCluster, kChanges, rotate_ca),
    row("GetRotation", "GET /v1/rotation", "admin:GetRotation", kCluster, kReads, get_rotation),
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
