// The rows of the routes about identities: what each takes from its URL, and how it answers.
#include <ranges>

#include "base/text.h"
#include "mcadmin/people/accounts.h"
#include "mcadmin/people/groups.h"
#include "mcadmin/people/holdings.h"
#include "mcadmin/people/policies.h"
#include "mcadmin/people/users.h"
#include "mcadmin/route.h"

namespace hamster::mcadmin {

namespace people {
namespace {

using enum Form;

Names all_named(const Call& call, std::string_view name) {
    Names values;
    for (const s3::QueryParam& one : call.head->query) {
        if (one.name == name) values.push_back(one.value);
    }
    return values;
}

template <Way kWay>
Outcome<> move_policies(Scene& scene, const json::object& body) {
    TRY_ASSIGN(const PoliciesWish wish, policies_wish_in(body));
    return change_policies(scene, wish, kWay);
}

Outcome<> set_policies(Scene& scene, const Call& call) {
    const std::string is_group = call.param("isGroup");
    if (!call.head->has_param("policyName") || (is_group != "true" && is_group != "false"))
        return iam::refuse(kInvalidArgument, "Send policyName, and isGroup as true or false.");
    PoliciesWish wish{call.param("userOrGroup"), is_group == "true"};
    for (const std::string& list : all_named(call, "policyName")) {
        for (const auto part : std::views::split(list, ',')) {
            const std::string_view name = base::without_blanks(std::string_view(part));
            if (!name.empty()) wish.policies.emplace_back(name);
        }
    }
    return change_policies(scene, wish, Way::kSet);
}

constexpr Route kIdentityRoutes[] = {
    {"PUT", "add-user",
     [](Call* call) {
         return run_opened(call, kEmpty, [call](Scene& scene, const json::object& body) {
             return add_user(scene, call->param("accessKey"), body);
         });
     },
     "accessKey"},
    {"PUT", "set-user-status",
     [](Call* call) {
         return run(call, kEmpty, [call](Scene& scene) {
             return set_user_status(scene, call->param("accessKey"), call->param("status"));
         });
     },
     "accessKey status"},
    {"DELETE", "remove-user",
     [](Call* call) {
         return run(call, kEmpty,
                    [call](Scene& scene) { return remove_user(scene, call->param("accessKey")); });
     },
     "accessKey"},
    {"GET", "user-info",
     [](Call* call) {
         return run(call, kJson,
                    [call](Scene& scene) { return show_user(scene, call->param("accessKey")); });
     },
     "accessKey"},
    {"GET", "list-users", [](Call* call) { return run(call, kSealed, list_users); }},
    {"PUT", "update-group-members",
     [](Call* call) {
         return run(call, kEmpty,
                    [call](Scene& scene) { return update_members(scene, call->body); });
     }},
    {"PUT", "set-group-status",
     [](Call* call) {
         return run(call, kEmpty, [call](Scene& scene) {
             return set_group_status(scene, call->param("group"), call->param("status"));
         });
     },
     "group status"},
    {"GET", "group",
     [](Call* call) {
         return run(call, kJson,
                    [call](Scene& scene) { return show_group(scene, call->param("group")); });
     },
     "group"},
    {"GET", "groups", [](Call* call) { return run(call, kJson, list_groups); }},
    {"PUT", "add-canned-policy",
     [](Call* call) {
         return run(call, kEmpty, [call](Scene& scene) {
             return put_policy(scene, call->param("name"), call->body);
         });
     },
     "name"},
    {"DELETE", "remove-canned-policy",
     [](Call* call) {
         return run(call, kEmpty,
                    [call](Scene& scene) { return remove_policy(scene, call->param("name")); });
     },
     "name"},
    {"GET", "info-canned-policy",
     [](Call* call) {
         return run(call, kJson, [call](Scene& scene) {
             return show_policy(scene, call->param("name"), call->param("v"));
         });
     },
     "name v"},
    {"GET", "list-canned-policies", [](Call* call) { return run(call, kJson, list_policies); }},
    {"POST", "idp/builtin/policy/attach",
     [](Call* call) { return run_opened(call, kSealed, move_policies<Way::kAttach>); }},
    {"POST", "idp/builtin/policy/detach",
     [](Call* call) { return run_opened(call, kSealed, move_policies<Way::kDetach>); }},
    {"PUT", "set-user-or-group-policy",
     [](Call* call) {
         return run(call, kEmpty, [call](Scene& scene) { return set_policies(scene, *call); });
     },
     "policyName userOrGroup isGroup"},
    {"GET", "idp/builtin/policy-entities",
     [](Call* call) {
         return run(call, kSealed, [call](Scene& scene) {
             return list_holders(scene, all_named(*call, "user"), all_named(*call, "group"),
                                 all_named(*call, "policy"));
         });
     },
     "user group policy"},
    {"PUT", "add-service-account",
     [](Call* call) { return run_opened(call, kSealed, add_account); }},
    {"POST", "update-service-account",
     [](Call* call) {
         return run_opened(call, kNoContent, [call](Scene& scene, const json::object& body) {
             return update_account(scene, call->param("accessKey"), body);
         });
     },
     "accessKey"},
    {"DELETE", "delete-service-account",
     [](Call* call) {
         return run(call, kNoContent, [call](Scene& scene) {
             return delete_account(scene, call->param("accessKey"));
         });
     },
     "accessKey"},
    {"GET", "info-service-account",
     [](Call* call) {
         return run(call, kSealed,
                    [call](Scene& scene) { return show_account(scene, call->param("accessKey")); });
     },
     "accessKey"},
    {"GET", "info-access-key",
     [](Call* call) {
         return run(call, kSealed, [call](Scene& scene) {
             return show_access_key(scene, call->param("accessKey"));
         });
     },
     "accessKey"},
    {"GET", "list-service-accounts",
     [](Call* call) {
         return run(call, kSealed,
                    [call](Scene& scene) { return list_accounts(scene, call->param("user")); });
     },
     "user"},
    {"GET", "list-access-keys-bulk",
     [](Call* call) {
         return run(call, kSealed, [call](Scene& scene) {
             return list_access_keys(scene, all_named(*call, "users"), call->param("all") == "true",
                                     call->param("listType"));
         });
     },
     "users all listType"},
};

}  // namespace
}  // namespace people

std::span<const Route> identity_routes() { return people::kIdentityRoutes; }

}  // namespace hamster::mcadmin
