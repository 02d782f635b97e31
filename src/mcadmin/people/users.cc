#include "mcadmin/people/users.h"

#include "admin/identities.h"
#include "admin/ops/users.h"
#include "mcadmin/people/holdings.h"
#include "mcadmin/people/key_plans.h"

namespace hamster::mcadmin::people {

namespace {

Outcome<> check_is_another(const Scene& scene, const Entity& user) {
    if (!scene.is_caller(user)) return {};
    return iam::refuse(kInvalidArgument, "You cannot disable or remove your own user.");
}

// IAM has no disabled users, so only the admin actions count: no IAM permission can undo what an
// operator has switched.
Outcome<> may_switch(const Scene& scene, const Entity& user, bool off) {
    TRY(scene.require({{off ? "admin:DisableUser" : "admin:EnableUser"}}));
    return off ? check_is_another(scene, user) : Outcome<>();
}

Outcome<> plan_new_user(Scene& scene, const Entity& user, const KeyWish& wish) {
    TRY(scene.require(
        {{"admin:CreateUser"}, {{"iam:CreateUser", user}, {"iam:CreateAccessKey", user}}}));
    if (const auto good = admin::check_user_name(user.name()); !good)
        return iam::refuse(kInvalidArgument, good.error().context);
    TRY(plan_user_with_key(scene, user, wish));
    return {};
}

Outcome<> plan_password(Scene& scene, const Entity& user, KeyWish wish) {
    TRY_ASSIGN(const auto key, scene.view->credential(user.name()));
    if (!key || key->user_id() != user.id()) {
        scene.deed.operation = "CreateKeyWithPair";
        TRY(plan_new_key(scene, user, std::move(wish)));
        return {};
    }
    scene.deed.operation = "UpdateKey";
    if (key->is_inactive()) wish.is_off = false;
    return plan_key_change(scene, user, *key, wish, scene.who->access_key_id == user.name());
}

Need need_to_see_user(const Entity& user) {
    return {{"admin:ListUsers"},
            {{"iam:GetUser", user},
             {"iam:ListAttachedUserPolicies", user},
             {"iam:ListGroupsForUser", user}}};
}

Outcome<json::object> user_json(const Scene& scene, const proto::User& row) {
    const Entity user = meta::entity_of(row);
    json::object out;
    out["status"] = row.disabled() ? "disabled" : "enabled";
    if (const std::string held = policies_text(user); !held.empty()) out["policyName"] = held;
    TRY_ASSIGN(const auto groups, groups_of(scene, user));
    if (!groups.empty()) out["memberOf"] = names_json(groups);
    return out;
}

}  // namespace

// The secret comes first: the old one must not work for a moment when a user is enabled.
Outcome<> add_user(Scene& scene, const std::string& name, const json::object& body) {
    scene.deed = {"CreateUserWithPair", name};
    TRY_ASSIGN(KeyWish wish, user_wish_in(body));
    const std::optional<bool> off = std::exchange(wish.is_off, std::nullopt);
    if (scene.step > 0) return set_user_status(scene, name, off == true ? "off" : "on");
    if (name == kUserOfRoot) return iam::refuse(kInvalidArgument, "This name is reserved.");
    wish.id = name;
    TRY_ASSIGN(const auto row, scene.view->user_by_name(name));
    const Entity user = row ? meta::entity_of(*row) : blank(Entity::USER, name);
    TRY(row ? plan_password(scene, user, wish) : plan_new_user(scene, user, wish));
    if (!off || *off == (row && row->disabled())) return {};
    scene.has_more = true;
    return may_switch(scene, user, *off);
}

Outcome<> set_user_status(Scene& scene, const std::string& name, std::string_view status) {
    TRY_ASSIGN(const bool off, is_off(status));
    scene.deed = {off ? "DisableUser" : "EnableUser", name};
    TRY_ASSIGN(const Entity user, scene.find(Entity::USER, name));
    TRY(may_switch(scene, user, off));
    TRY(check_exists(user));
    return admin::plan_disabling(*scene.view, name, off, scene.now_ms, scene.command);
}

Outcome<> remove_user(Scene& scene, const std::string& name) {
    scene.deed = {"DeleteUser", name};
    TRY_ASSIGN(scene.subject, scene.find(Entity::USER, name));
    const Entity& user = scene.subject;
    Need need{{"admin:DeleteUser"}, iam_needs_to_delete(user)};
    need.iam.push_back({"iam:DeleteAccessKey", user});
    TRY_ASSIGN(const auto groups, groups_of(scene, user));
    for (const Entity& group : groups) need.iam.push_back({"iam:RemoveUserFromGroup", group});
    TRY(scene.require(need));
    TRY(check_exists(user));
    TRY(check_is_another(scene, user));
    TRY_ASSIGN(const auto keys, scene.keys_of_subject());
    auto& erase = *scene.change().mutable_erase_user();
    erase.set_user_id(user.id());
    for (const proto::Credential& key : keys) erase.add_keys(key.access_key_id());
    return {};
}

Outcome<> show_user(Scene& scene, const std::string& name) {
    TRY_ASSIGN(const auto row, scene.view->user_by_name(name));
    const Entity user = row ? meta::entity_of(*row) : blank(Entity::USER, name);
    Need need = need_to_see_user(user);
    need.in_minio = {"admin:GetUser"};
    need.is_own = scene.is_caller(user);
    TRY(scene.require(need));
    if (!row) return check_exists(user);
    TRY_ASSIGN(scene.answer, user_json(scene, *row));
    return {};
}

Outcome<> list_users(Scene& scene) {
    TRY(scene.require({{"admin:ListUsers"}, {{"iam:ListUsers", blank(Entity::USER)}}}));
    TRY_ASSIGN(const auto rows, scene.view->users());
    json::object& all = scene.answer.emplace_object();
    for (const proto::User& row : rows) {
        const Entity user = meta::entity_of(row);
        if (stands_for_root(user)) continue;
        TRY(scene.require(need_to_see_user(user)));
        TRY_ASSIGN(all[row.name()], user_json(scene, row));
    }
    return {};
}

}  // namespace hamster::mcadmin::people
