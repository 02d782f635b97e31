#include "admin/ops/users.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/object.hpp>
#include <map>
#include <utility>
#include <vector>

#include "base/encoding.h"
#include "meta/schema/level.h"

namespace hamster::admin {

namespace json = boost::json;

namespace {

json::object shown_user(const proto::User& user,
                        const std::vector<const proto::Credential*>& keys) {
    json::array ids;
    json::object limits;
    for (const proto::Credential* key : keys) {
        ids.emplace_back(key->access_key_id());
        json::object own;
        if (key->is_inactive()) own["inactive"] = true;
        if (key->expires_ms() != 0) own["expires"] = base::iso8601(key->expires_ms());
        if (!key->policy().empty()) own["policy"] = key->policy();
        if (!own.empty()) limits[key->access_key_id()] = std::move(own);
    }
    return {{"name", user.name()},
            {"user_id", base::hex_encode(base::as_bytes(user.user_id()))},
            {"disabled", user.disabled()},
            {"created", base::iso8601(user.created_ms())},
            {"access_key_ids", std::move(ids)},
            {"key_limits", std::move(limits)}};
}

Result<bool> guards_changes(const meta::View& view) {
    TRY_ASSIGN(const proto::Level level, view.level());
    return level.level() >= meta::kGuardsChangesFrom;
}

}  // namespace

iam::Outcome<proto::User> user_named(const meta::View& view, std::string_view name) {
    TRY_ASSIGN(auto user, view.user_by_name(name));
    if (!user) return iam::refuse(iam::kNoSuchEntity, fmt::format("there is no user `{}`", name));
    return std::move(*user);
}

Result<json::array> list_users(const meta::View& view) {
    TRY_ASSIGN(auto users, view.users());
    TRY_ASSIGN(const auto keys, view.lasting_credentials());
    std::map<std::string_view, std::vector<const proto::Credential*>> by_user;
    for (const proto::Credential& key : keys) by_user[key.user_id()].push_back(&key);
    std::ranges::sort(users, {}, &proto::User::name);
    json::array out;
    out.reserve(users.size());
    for (const proto::User& user : users) out.push_back(shown_user(user, by_user[user.user_id()]));
    return out;
}

iam::Outcome<> plan_disabling(const meta::View& view, std::string_view name, bool disabled,
                              proto::Command* command) {
    TRY_ASSIGN(proto::User user, user_named(view, name));
    if (user.disabled() == disabled) return {};
    user.set_disabled(disabled);
    // Unguarded, it would bring back a user that has just been deleted, or its old name.
    TRY_ASSIGN(const bool is_guarded, guards_changes(view));
    proto::PutUser* const put = is_guarded ? command->mutable_change_access()->mutable_put_user()
                                           : command->mutable_put_user();
    *put->mutable_user() = std::move(user);
    return {};
}

iam::Outcome<> plan_deleting(const meta::View& view, std::string_view name,
                             proto::Command* command) {
    TRY_ASSIGN(const proto::User user, user_named(view, name));
    TRY_ASSIGN(const bool is_guarded, guards_changes(view));
    if (!is_guarded) {
        command->mutable_delete_user()->set_user_id(user.user_id());
        return {};
    }
    const auto id = base::UserId::from_bytes(user.user_id());
    if (!id) return fail(Code::kCorrupt, "a user row holds a malformed id");
    TRY_ASSIGN(const auto keys, view.credentials_of(*id));
    auto& erase = *command->mutable_change_access()->mutable_erase_user();
    erase.set_user_id(user.user_id());
    for (const proto::Credential& key : keys) erase.add_keys(key.access_key_id());
    return {};
}

}  // namespace hamster::admin
