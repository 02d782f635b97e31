#include "iam/groups.h"

#include <utility>

#include "iam/entity_xml.h"

namespace hamster::iam {

namespace {

Outcome<> change_member(Call& call, Outcome<> (*change)(Entity*, const Entity&)) {
    TRY_ASSIGN(const std::string name, call.required("UserName"));
    TRY_ASSIGN(Entity user, find(*call.view, Entity::USER, name));
    TRY(change(&user, call.subject));
    *call.change().mutable_put() = std::move(user);
    return {};
}

}  // namespace

Outcome<> get_group(Call& call) {
    TRY(write_subject(call));
    TRY_ASSIGN(auto members, members_of(*call.view, call.subject));
    return write_page(call, "Users", std::move(members));
}

Outcome<> add_user_to_group(Call& call) { return change_member(call, join); }

Outcome<> remove_user_from_group(Call& call) { return change_member(call, leave); }

Outcome<> list_groups_for_user(Call& call) {
    std::vector<Entity> groups;
    for (const std::string& id : call.subject.groups()) {
        TRY_ASSIGN(auto group, call.view->entity_by_id(id));
        if (group) groups.push_back(std::move(*group));
    }
    return write_page(call, "Groups", std::move(groups));
}

}  // namespace hamster::iam
