// Users and keys with a key pair that the caller brings, so that applications keep theirs. A chosen
// id never replaces a key, and inherits nothing from a revoked key that had the same id.
//
// They have routes of their own: an older node refuses those, where it would ignore new fields and
// make a random pair. The rows are those of any other key, so older nodes accept the pair.
#pragma once

#include <optional>
#include <string>

#include "admin/operation.h"
#include "iam/keys.h"

namespace hamster::admin {

struct UserWithPair {
    std::string name{};
    std::string access_key_id{};
    std::string secret_access_key{};
    Caller caller = nullptr;
    Fields fields() {
        return {{"name", &name, kRequired},
                {"access_key_id", &access_key_id, kRequired},
                {"secret_access_key", &secret_access_key, kRequired | kSecret}};
    }
};
struct KeyWithPair {
    std::string name{};  // of the user
    std::string access_key_id{};
    std::string secret_access_key{};
    std::optional<std::string> expires{};
    std::optional<std::string> policy{};
    std::optional<std::string> key_name{};
    Caller caller = nullptr;
    Fields fields() {
        return {{"name", &name, kRequired},
                {"key_name", &key_name},
                {"access_key_id", &access_key_id, kRequired},
                {"secret_access_key", &secret_access_key, kRequired | kSecret},
                {"expires", &expires},
                {"policy", &policy, kDocument}};
    }
};
// The secret is not sent back.
struct ChosenKey {
    std::string name{};  // of the user
    std::string access_key_id{};
    std::optional<std::string> warning{};
    Fields fields() {
        return {{"name", &name}, {"access_key_id", &access_key_id}, {"warning", &warning}};
    }
};

// Whether a key may have this id and this secret. Any thread.
Result<void> check_chosen_pair(const UsersCall& node, const iam::KeyPair& pair);
Result<void> check_chosen_pair(const RootPairs& root, bool allows_weak, const iam::KeyPair& pair);
// Before a key gets a chosen id. It fails if a key has it.
runtime::Task<Result<void>> clear_key_id(UsersCall* node, std::string id);
// Before a user is made: ends what policies give to an earlier one of this name. It answers a
// warning if there is any.
runtime::Task<Result<std::optional<std::string>>> clear_user_name(UsersCall* node, std::string name,
                                                                  Caller caller);

runtime::Task<Result<ChosenKey>> create_user_with_pair(UsersCall* node, UserWithPair request);
runtime::Task<Result<ChosenKey>> create_key_with_pair(UsersCall* node, KeyWithPair request);

}  // namespace hamster::admin
