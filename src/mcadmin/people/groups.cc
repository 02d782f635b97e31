#include "mcadmin/people/groups.h"

#include "iam/giving.h"
#include "mcadmin/people/holdings.h"
#include "s3/auth/built_in_policies.h"

namespace hamster::mcadmin::people {

namespace {

constexpr std::string_view kDenyAll =
    R"({"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"*","Resource":"*"}]})";

Outcome<> remove_group(Scene& scene, const Entity& group) {
    scene.deed = {"DeleteGroup", group.name()};
    TRY(scene.require(
        {{"admin:DeleteGroup"}, iam_needs_to_delete(group), {"admin:RemoveUserFromGroup"}}));
    TRY(check_exists(group));
    TRY_ASSIGN(const auto members, iam::members_of(*scene.view, group));
    if (!members.empty()) {
        return iam::refuse({"XMinioAdminGroupNotEmpty", 400},
                           "The group is not empty. Remove its members first.");
    }
    scene.change().set_erase(group.id());
    return {};
}

Outcome<> plan_member(const Scene& scene, const Entity& group, const std::string& name,
                      bool removes, proto::Command* command) {
    TRY_ASSIGN(Entity user, scene.find(Entity::USER, name));
    TRY(check_exists(user));
    if (iam::has(user.groups(), group.id()) != removes) return {};
    if (!removes && scene.has_admin_action("admin:AddToGroup")) end_own_buckets(&user);
    TRY(removes ? iam::leave(&user, group) : iam::join(&user, group));
    *command->mutable_change_access()->mutable_put() = std::move(user);
    return {};
}

// Makes the group if it is new, and tries all later steps.
Outcome<> prepare_members(Scene& scene, Entity group, const MembersWish& wish) {
    const bool is_new = !exists(group);
    if (is_new) {
        scene.deed = {"CreateGroup", group.name()};
        TRY(scene.require({{"admin:CreateGroup"}, {{"iam:CreateGroup", group}}}));
        TRY(scene.make(&group));
        scene.put(group);
    }
    for (const std::string& name : wish.members) {
        proto::Command command;
        TRY(plan_member(scene, group, name, wish.removes, &command));
        if (is_new) continue;  // it has nothing to give
        TRY(iam::check_giving(*scene.view, scene.who, command));
    }
    if (!is_new) scene.deed = {};
    return {};
}

}  // namespace

// The name alone does not say it: IAM can put any document there.
bool is_disabled(const Entity& group) {
    const int place = iam::place_of(group.inline_policies(), kDisablingPolicy);
    if (place < 0) return false;
    const auto policy =
        access::parse_policy(group.inline_policies(place).value(), access::PolicyKind::kIdentity);
    return policy && policy->statements == s3::deny_all().statements;
}

Outcome<> update_members(Scene& scene, std::string_view body) {
    TRY_ASSIGN(const json::object sent, object_in(body));
    TRY_ASSIGN(MembersWish wish, members_wish_in(sent));
    TRY_ASSIGN(const Entity group, scene.find(Entity::GROUP, wish.group));
    if (wish.removes && wish.members.empty()) return remove_group(scene, group);
    scene.deed = {wish.removes ? "RemoveFromGroup" : "AddToGroup", wish.group};
    TRY(wish.removes ? scene.require({{"admin:RemoveFromGroup"},
                                      {{"iam:RemoveUserFromGroup", group}},
                                      {"admin:RemoveUserFromGroup"}})
                     : scene.require({{"admin:AddToGroup"},
                                      {{"iam:AddUserToGroup", group}},
                                      {"admin:AddUserToGroup"}}));
    if (wish.removes || scene.step > 0) {
        TRY(check_exists(group));
    }
    scene.has_more = scene.step < wish.members.size();
    if (scene.step == 0) return prepare_members(scene, group, wish);
    // The caller's own membership changes last, because that step may take away its right to
    // continue.
    const auto own = std::ranges::find(wish.members, scene.query->identity().name);
    if (own != wish.members.end()) std::swap(*own, wish.members.back());
    const std::string& name = wish.members.at(scene.step - 1);
    scene.deed.details = {{"name", wish.group}, {"user", name}};
    return plan_member(scene, group, name, wish.removes, scene.command);
}

Outcome<> set_group_status(Scene& scene, const std::string& name, std::string_view status) {
    TRY_ASSIGN(const bool off, is_off(status));
    scene.deed = {off ? "DisableGroup" : "EnableGroup", name};
    TRY_ASSIGN(Entity group, scene.find(Entity::GROUP, name));
    TRY(off ? scene.require(
                  {{"admin:DisableUser"}, {{"iam:PutGroupPolicy", group}}, {"admin:DisableGroup"}})
            : scene.require({{"admin:EnableUser"},
                             {{"iam:DeleteGroupPolicy", group}},
                             {"admin:EnableGroup"}}));
    TRY(check_exists(group));
    if (is_disabled(group) == off) return {};
    iam::Pairs& own = *group.mutable_inline_policies();
    const int place = iam::place_of(own, kDisablingPolicy);
    if (off && place >= 0) {
        return iam::refuse(kConflict, "Delete the group's inline policy " +
                                          std::string(kDisablingPolicy) + " first.");
    }
    if (off) iam::set_pair(&own, kDisablingPolicy, kDenyAll);
    if (!off) own.DeleteSubrange(place, 1);
    scene.put(group);
    return {};
}

Outcome<> show_group(Scene& scene, const std::string& name) {
    TRY_ASSIGN(const Entity group, scene.find(Entity::GROUP, name));
    TRY(scene.require({{"admin:ListGroups"},
                       {{"iam:GetGroup", group}, {"iam:ListAttachedGroupPolicies", group}},
                       {"admin:GetGroup"}}));
    TRY(check_exists(group));
    TRY_ASSIGN(const auto members, iam::members_of(*scene.view, group));
    scene.answer = {{"name", name},
                    {"status", is_disabled(group) ? "disabled" : "enabled"},
                    {"members", names_json(members)},
                    {"policy", policies_text(group)}};
    return {};
}

Outcome<> list_groups(Scene& scene) {
    TRY(scene.require({{"admin:ListGroups"}, {{"iam:ListGroups", blank(Entity::GROUP)}}}));
    TRY_ASSIGN(const auto groups, scene.view->entities(Entity::GROUP));
    scene.answer = names_json(groups);
    return {};
}

}  // namespace hamster::mcadmin::people
