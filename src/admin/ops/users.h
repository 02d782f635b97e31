// The admin operations that list, create, disable, enable and delete users, and that create and
// revoke their access keys. A secret key appears in one response only: that of the operation that
// created it. The handlers run on the control loop, after dispatch() has authorized the caller.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/operation.h"
#include "iam/fault.h"
#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::admin {

// Only the restrictions that the key has are present.
struct KeyLimitsInfo {
    std::optional<bool> inactive{};
    std::optional<std::string> expires{};
    std::optional<std::string> policy{};
    Fields fields() {
        return {{"inactive", &inactive}, {"expires", &expires}, {"policy", &policy}};
    }
};
struct UserInfo {
    std::string name{};
    std::string user_id{};
    bool disabled = false;
    std::string created{};
    std::vector<std::string> access_key_ids{};
    std::map<std::string, KeyLimitsInfo>
        key_limits{};  // by access key id, for the keys that have any
    Fields fields() {
        return {{"name", &name},
                {"user_id", &user_id},
                {"disabled", &disabled},
                {"created", &created},
                {"access_key_ids", &access_key_ids},
                {"key_limits", &key_limits}};
    }
};
struct UserList {
    std::vector<UserInfo> users{};  // in the order of their names
    Fields fields() { return {{"users", &users}}; }
};
runtime::Task<Result<UserList>> list_users(UsersCall* node, Nothing request);

// The name is case-sensitive.
struct UserRequest {
    std::string name{};
    Caller caller = nullptr;
    Fields fields() { return {{"name", &name, kRequired}}; }
};
struct NewKeyPair {
    std::string name{};  // of the user
    std::string access_key_id{};
    std::string secret_access_key{};
    std::optional<std::string> warning{};
    Fields fields() {
        return {{"name", &name},
                {"access_key_id", &access_key_id},
                {"secret_access_key", &secret_access_key, kSecret},
                {"warning", &warning}};
    }
};
runtime::Task<Result<NewKeyPair>> create_user(UsersCall* node, UserRequest request);
struct MadeKey {
    std::string access_key_id{};
    std::string user{};
    std::string key_name{};
    std::string created{};
    Fields fields() {
        return {{"access_key_id", &access_key_id},
                {"user", &user},
                {"key_name", &key_name},
                {"created", &created}};
    }
};
// The keys that were created with the keys that an operation has disabled or deleted. Whoever held
// those may hold these too. Empty lists are omitted.
struct EndedKeys {
    std::optional<std::vector<MadeKey>> made_keys{};
    std::optional<std::vector<MadeKey>> deleted_made_keys{};
    Fields fields() {
        return {{"made_keys", &made_keys}, {"deleted_made_keys", &deleted_made_keys}};
    }
};
runtime::Task<Result<EndedKeys>> disable_user(UsersCall* node, UserRequest request);
// A node of an older release sends neither field.
struct EnabledUser {
    bool keeps_sessions_ended = false;
    bool refuses_signature_v2 = false;
    Fields fields() {
        return {{"keeps_sessions_ended", &keeps_sessions_ended},
                {"refuses_signature_v2", &refuses_signature_v2}};
    }
};
runtime::Task<Result<EnabledUser>> enable_user(UsersCall* node, UserRequest request);
// Deletes the user with all its keys.
runtime::Task<Result<EndedKeys>> delete_user(UsersCall* node, UserRequest request);

struct KeyRequest {
    std::string name{};  // of the user
    std::optional<std::string> expires{};
    std::optional<std::string> policy{};
    std::optional<std::string> key_name{};
    Caller caller = nullptr;
    Fields fields() {
        return {{"name", &name, kRequired},
                {"expires", &expires},
                {"key_name", &key_name},
                {"policy", &policy}};
    }
};
runtime::Task<Result<NewKeyPair>> create_key(UsersCall* node, KeyRequest request);
// The same on a route of its own. An older node, which would ignore the limits, refuses this route.
runtime::Task<Result<NewKeyPair>> create_limited_key(UsersCall* node, KeyRequest request);

struct RevokeRequest {
    std::string access_key_id{};
    Fields fields() { return {{"access_key_id", &access_key_id, kRequired}}; }
};
runtime::Task<Result<EndedKeys>> revoke_key(UsersCall* node, RevokeRequest request);
// Also revokes the keys that were created with this key, which may itself be deleted already. It
// has a route of its own, because an older node would ignore a new field and leave those keys.
runtime::Task<Result<EndedKeys>> revoke_key_with_made(UsersCall* node, RevokeRequest request);

// Builds the command of disable_user() and enable_user(), for iam::change(). Fails with
// NoSuchEntity.
iam::Outcome<> plan_disabling(const meta::View& view, std::string_view name, bool disabled,
                              std::uint64_t now_ms, proto::Command* command);

}  // namespace hamster::admin
