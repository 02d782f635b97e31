// The admin operations that list the long-term access keys of users and rename them. A listing
// shows each key's name, its last use (admin/key_uses.h) and the key with which it was created, so
// that an operator can tell which keys are still needed. users.h creates and revokes keys.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "meta/view/key_uses.h"

namespace hamster::admin {

// The last use of a key. If no field is set, nothing is known.
struct KeyUseInfo {
    std::optional<std::string> last{};
    std::optional<std::string> service{};
    std::optional<std::string> none_since{};
    bool never = false;
    Fields fields() {
        return {
            {"last", &last}, {"service", &service}, {"none_since", &none_since}, {"never", &never}};
    }
};
KeyUseInfo use_of_key(const proto::Credential& key, const meta::UseRecord& record);

struct UserKey {
    std::string access_key_id{};
    std::string key_name{};
    std::string user{};
    std::string created{};
    bool inactive = false;
    std::optional<std::string> expires{};
    std::optional<std::string> policy{};
    KeyUseInfo use{};
    std::optional<std::string> made_by{};
    Fields fields() {
        return {{"access_key_id", &access_key_id},
                {"key_name", &key_name},
                {"user", &user},
                {"created", &created},
                {"inactive", &inactive},
                {"expires", &expires},
                {"policy", &policy},
                {"use", &use},
                {"made_by", &made_by}};
    }
};
struct UserKeyList {
    std::vector<UserKey> keys{};  // by user, the oldest first
    Fields fields() { return {{"keys", &keys}}; }
};
struct UserKeysRequest {
    std::optional<std::string> user{};
    std::optional<std::string> made_by{};
    Fields fields() { return {{"user", &user}, {"made_by", &made_by}}; }
};
// Returns the keys that iam::keys_made_by() finds, in the form of a listing.
runtime::Task<Result<std::vector<UserKey>>> keys_made_by(Call* node, std::set<std::string> makers);
runtime::Task<Result<UserKeyList>> list_user_keys(Call* node, UserKeysRequest request);

struct KeyRenaming {
    std::string access_key_id{};
    std::string key_name{};  // empty: none
    Fields fields() {
        return {{"access_key_id", &access_key_id, kRequired}, {"key_name", &key_name, kRequired}};
    }
};
runtime::Task<Result<Nothing>> rename_key(Call* node, KeyRenaming request);

}  // namespace hamster::admin
