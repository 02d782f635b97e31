#include "mcadmin/people/users.h"

#include "admin/identities.h"
#include "admin/ops/users.h"
#include "mcadmin/people/attachments.h"
#include "mcadmin/people/key_plans.h"

namespace hamster::mcadmin::people {

namespace {

Outcome<> check_is_another(const PlanContext& plan_context, const Entity& user) {
    if (!plan_context.is_caller(user)) return {};
    return iam::refuse(kInvalidArgument, "You cannot disable or remove your own user.");
}

// IAM has no disabled users, so only the admin actions count: no IAM permission can undo what an
// operator has switched.
Outcome<> may_switch(const PlanContext& plan_context, const Entity& user, bool off) {
    TRY(plan_context.require({{off ? "admin:DisableUser" : "admin:EnableUser"}}));
    return off ? check_is_another(plan_context, user) : Outcome<>();
}

Outcome<> plan_new_user(PlanContext& plan_context, const Entity& user, const KeySpec& request) {
    TRY(plan_context.require(
        {{"admin:CreateUser"}, {{"iam:CreateUser", user}, {"iam:CreateAccessKey", user}}}));
    if (const auto good = admin::check_user_name(user.name()); !good)
        return iam::refuse(kInvalidArgument, good.error().context);
    TRY(plan_user_with_key(plan_context, user, request));
    return {};
}

Outcome<> plan_password(PlanContext& plan_context, const Entity& user, KeySpec request) {
    TRY_ASSIGN(const auto key, plan_context.view->credential(user.name()));
    if (!key || key->user_id() != user.id()) {
        plan_context.audit.operation = "CreateKeyWithPair";
        TRY(plan_new_key(plan_context, user, std::move(request)));
        return {};
    }
    plan_context.audit.operation = "UpdateKey";
    if (key->is_inactive()) request.is_off = false;
    return plan_key_change(plan_context, user, *key, request,
                           plan_context.who->access_key_id == user.name());
}

RequiredActions need_to_see_user(const Entity& user) {
    return {{"admin:ListUsers"},
            {{"iam:GetUser", user},
             {"iam:ListAttachedUserPolicies", user},
             {"iam:ListGroupsForUser", user}}};
}

Outcome<json::object> user_json(const PlanContext& plan_context, const proto::User& row) {
    const Entity user = meta::entity_of(row);
    json::object out;
    out["status"] = row.disabled() ? "disabled" : "enabled";
    if (const std::string held = policies_text(user); !held.empty()) out["policyName"] = held;
    TRY_ASSIGN(const auto groups, groups_of(plan_context, user));
    if (!groups.empty()) out["memberOf"] = names_json(groups);
    return out;
}

}  // namespace

// The secret comes first: the old one must not work for a moment when a user is enabled.
Outcome<> add_user(PlanContext& plan_context, const std::string& name, const json::object& body) {
    plan_context.audit = {"CreateUserWithPair", name};
    TRY_ASSIGN(KeySpec request, parse_user_request(body));
    const std::optional<bool> off = std::exchange(request.is_off, std::nullopt);
    if (plan_context.step > 0)
        return set_user_status(plan_context, name, off == true ? "off" : "on");
    if (name == kUserOfRoot) return iam::refuse(kInvalidArgument, "This name is reserved.");
    request.id = name;
    TRY_ASSIGN(const auto row, plan_context.view->user_by_name(name));
    const Entity user = row ? meta::entity_of(*row) : blank(Entity::USER, name);
    TRY(row ? plan_password(plan_context, user, request)
            : plan_new_user(plan_context, user, request));
    if (!off || *off == (row && row->disabled())) return {};
    plan_context.has_more = true;
    return may_switch(plan_context, user, *off);
}

Outcome<> set_user_status(PlanContext& plan_context, const std::string& name,
                          std::string_view status) {
    TRY_ASSIGN(const bool off, is_off(status));
    plan_context.audit = {off ? "DisableUser" : "EnableUser", name};
    TRY_ASSIGN(const Entity user, plan_context.find(Entity::USER, name));
    TRY(may_switch(plan_context, user, off));
    TRY(check_exists(user));
    return admin::plan_disabling(*plan_context.view, name, off, plan_context.now_ms,
                                 plan_context.command);
}

Outcome<> remove_user(PlanContext& plan_context, const std::string& name) {
    plan_context.audit = {"DeleteUser", name};
    TRY_ASSIGN(plan_context.subject, plan_context.find(Entity::USER, name));
    const Entity& user = plan_context.subject;
    RequiredActions required{{"admin:DeleteUser"}, iam_actions_to_delete(user)};
    required.iam.push_back({"iam:DeleteAccessKey", user});
    TRY_ASSIGN(const auto groups, groups_of(plan_context, user));
    for (const Entity& group : groups) required.iam.push_back({"iam:RemoveUserFromGroup", group});
    TRY(plan_context.require(required));
    TRY(check_exists(user));
    TRY(check_is_another(plan_context, user));
    TRY_ASSIGN(const auto keys, plan_context.keys_of_subject());
    auto& erase = *plan_context.change().mutable_erase_user();
    erase.set_user_id(user.id());
    for (const proto::Credential& key : keys) erase.add_keys(key.access_key_id());
    return {};
}

Outcome<> show_user(PlanContext& plan_context, const std::string& name) {
    TRY_ASSIGN(const auto row, plan_context.view->user_by_name(name));
    const Entity user = row ? meta::entity_of(*row) : blank(Entity::USER, name);
    RequiredActions required = need_to_see_user(user);
    required.in_minio = {"admin:GetUser"};
    required.is_own = plan_context.is_caller(user);
    TRY(plan_context.require(required));
    if (!row) return check_exists(user);
    TRY_ASSIGN(plan_context.answer, user_json(plan_context, *row));
    return {};
}

Outcome<> list_users(PlanContext& plan_context) {
    TRY(plan_context.require({{"admin:ListUsers"}, {{"iam:ListUsers", blank(Entity::USER)}}}));
    TRY_ASSIGN(const auto rows, plan_context.view->users());
    json::object& all = plan_context.answer.emplace_object();
    for (const proto::User& row : rows) {
        const Entity user = meta::entity_of(row);
        if (is_root_account_holder(user)) continue;
        TRY(plan_context.require(need_to_see_user(user)));
        TRY_ASSIGN(all[row.name()], user_json(plan_context, row));
    }
    return {};
}

}  // namespace hamster::mcadmin::people
