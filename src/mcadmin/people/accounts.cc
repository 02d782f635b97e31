#include "mcadmin/people/accounts.h"

#include <boost/json/serialize.hpp>
#include <map>

#include "base/encoding.h"
#include "iam/giving.h"
#include "mcadmin/people/holdings.h"
#include "mcadmin/people/key_plans.h"
#include "mcadmin/people/policies.h"
#include "s3/auth/built_in_policies.h"

namespace hamster::mcadmin::people {

namespace {

// For MinIO, the name of root is its access key.
Outcome<Entity> parent_named(const Scene& scene, const std::string& name) {
    const auto pairs = scene.shared->root->all();
    const bool is_root =
        name.empty() ? iam::is_root_or_socket(scene.who)
                     : std::ranges::count(*pairs, name, &admin::RootCredential::access_key_id) > 0;
    if (is_root && !name.empty()) {
        // A key that is meant for this user must not get the rights of root.
        TRY_ASSIGN(Entity namesake, scene.find(Entity::USER, name));
        if (exists(namesake)) return namesake;
    }
    if (is_root) return scene.find(Entity::USER, kUserOfRoot);
    if (name.empty() && scene.rights().is_temporary) {
        return iam::refuse(iam::kAccessDenied,
                           "Access Denied. A temporary key has no service accounts.");
    }
    return scene.find(Entity::USER, name.empty() ? scene.rights().name : name);
}

// Others do not learn root's access key.
std::string name_of_parent(const Scene& scene, const Entity& user) {
    if (user.name() != kUserOfRoot || !iam::is_root_or_socket(scene.who)) return user.name();
    const auto namesake = scene.find(Entity::USER, scene.who->access_key_id);
    return namesake && !exists(*namesake) ? scene.who->access_key_id : user.name();
}

struct Account {
    Entity user = blank(Entity::USER);  // it stays so if there is no such account
    proto::Credential key = {};
};

Outcome<Account> find_account(const Scene& scene, const std::string& id) {
    TRY_ASSIGN(auto key, scene.view->credential(id));
    if (!key || key->has_session()) return Account();
    TRY_ASSIGN(const auto user,
               scene.view->user(base::UserId::from_bytes(key->user_id()).value_or(base::UserId{})));
    if (!user || user->name() == id) return Account();
    return Account{meta::entity_of(*user), std::move(*key)};
}

Outcome<> may_list_keys(const Scene& scene, const Entity& user) {
    return scene.require({{"admin:ListUsers"},
                          {{"iam:ListAccessKeys", user}},
                          {"admin:ListServiceAccounts"},
                          scene.is_caller(user)});
}

// Some clients compare the text of "never".
std::string end_text(std::uint64_t expires_ms) {
    std::string text = base::iso8601(expires_ms);
    if (text.ends_with(".000Z")) text.erase(text.size() - 5, 4);
    return text;
}

json::object account_json(const Scene& scene, const Entity& user, const proto::Credential& key) {
    const bool has_ended = key.expires_ms() != 0 && key.expires_ms() <= scene.now_ms;
    json::object out{{"accessKey", key.access_key_id()},
                     {"parentUser", name_of_parent(scene, user)},
                     {"accountStatus", key.is_inactive() || has_ended ? "off" : "on"},
                     {"impliedPolicy", key.policy().empty()},
                     {"expiration", end_text(key.expires_ms())}};
    if (!key.name().empty()) out["name"] = key.name();
    if (!key.description().empty()) out["description"] = key.description();
    return out;
}

// All statements that apply to the user, in one document.
Outcome<json::object> implied_policy(const Scene& scene, const Entity& user) {
    TRY_ASSIGN(auto holders, groups_of(scene, user));
    holders.insert(holders.begin(), user);
    json::array statements;
    const auto add = [&statements](std::string_view stored) {
        const json::object document = document_json(stored);
        for (const json::value& one : document.at("Statement").as_array())
            statements.push_back(one);
    };
    for (const Entity& holder : holders) {
        for (const proto::Pair& own : holder.inline_policies()) add(own.value());
        for (const std::string& arn : holder.attached()) {
            TRY_ASSIGN(const Entity policy, find_policy(scene, arn));
            add(s3::document_of(policy));
        }
    }
    return json::object{{"Version", "2012-10-17"}, {"Statement", std::move(statements)}};
}

// By the ids of these users.
Outcome<std::map<std::string, json::array>> accounts_of(const Scene& scene,
                                                        const std::vector<Entity>& users) {
    std::map<std::string, const Entity*> by_id;
    for (const Entity& user : users) {
        TRY(may_list_keys(scene, user));
        by_id[user.id()] = &user;
    }
    TRY_ASSIGN(const auto keys, scene.view->lasting_credentials());
    std::map<std::string, json::array> accounts;
    for (const proto::Credential& key : keys) {
        const auto user = by_id.find(key.user_id());
        if (user == by_id.end() || user->second->name() == key.access_key_id()) continue;
        accounts[key.user_id()].emplace_back(account_json(scene, *user->second, key));
    }
    return accounts;
}

}  // namespace

Outcome<> add_account(Scene& scene, const json::object& body) {
    scene.deed.operation = "CreateKey";
    TRY_ASSIGN(const KeyWish wish, new_key_in(body));
    TRY_ASSIGN(const Entity user, parent_named(scene, wish.user));
    scene.deed.target = user.name();
    if (wish.id == user.name())
        return iam::refuse(kInvalidArgument, "A service account cannot have the name of its user.");
    TRY_ASSIGN(const iam::KeyPair pair, plan_new_key(scene, user, wish));
    const proto::ChangeAccess& change = scene.change();
    const proto::PutCredential& put =
        change.has_first_key() ? change.first_key() : change.put_key();
    scene.answer.emplace_object()["credentials"] = {
        {"accessKey", pair.access_key_id},
        {"secretKey", pair.secret_access_key},
        {"expiration", end_text(put.credential().expires_ms())}};
    return {};
}

Outcome<> update_account(Scene& scene, const std::string& id, const json::object& body) {
    scene.deed = {"UpdateKey", id};
    TRY_ASSIGN(const KeyWish wish, key_update_in(body));
    TRY_ASSIGN(const Account account, find_account(scene, id));
    return plan_key_change(scene, account.user, account.key, wish, false);
}

Outcome<> delete_account(Scene& scene, const std::string& id) {
    scene.deed = {"RevokeKey", id};
    TRY_ASSIGN(const Account account, find_account(scene, id));
    const bool is_own =
        scene.is_caller(account.user) && (is_unlimited(scene) || id == scene.who->access_key_id);
    TRY(scene.require({{"admin:RevokeKey"},
                       {{"iam:DeleteAccessKey", account.user}},
                       {"admin:RemoveServiceAccount"},
                       is_own}));
    if (!exists(account.user)) return no_such_account();
    scene.change().mutable_erase_key()->set_access_key_id(id);
    return {};
}

Outcome<> show_account(Scene& scene, const std::string& id) {
    TRY_ASSIGN(const Account account, find_account(scene, id));
    TRY(may_list_keys(scene, account.user));
    if (!exists(account.user)) return no_such_account();
    json::object info = account_json(scene, account.user, account.key);
    if (account.key.expires_ms() == 0) info.erase("expiration");
    // mc needs a document in any case. Those of the user are for who may read all policies.
    json::object policy{{"Version", ""}, {"Statement", nullptr}};
    if (!account.key.policy().empty()) {
        policy = document_json(account.key.policy());
    } else if (!stands_for_root(account.user) && scene.has_admin_action("admin:ListPolicies")) {
        TRY_ASSIGN(policy, implied_policy(scene, account.user));
    }
    info["policy"] = json::serialize(policy);
    scene.answer = std::move(info);
    return {};
}

Outcome<> show_access_key(Scene& scene, const std::string& id) {
    TRY(show_account(scene, id.empty() ? scene.who->access_key_id : id));
    scene.answer.as_object()["userType"] = "Service Account";
    scene.answer.as_object()["userProvider"] = "builtin";
    return {};
}

Outcome<> list_accounts(Scene& scene, const std::string& user) {
    TRY_ASSIGN(const Entity parent, parent_named(scene, user));
    TRY_ASSIGN(auto accounts, accounts_of(scene, {parent}));
    scene.answer.emplace_object()["accounts"] = std::move(accounts[parent.id()]);
    return {};
}

Outcome<> list_access_keys(Scene& scene, Names users, bool of_all, std::string_view type) {
    if (type != "all" && type != "users-only" && type != "svcacc-only") {
        return iam::refuse(iam::kNotImplemented,
                           "Only users and their lasting keys are listed. To end the temporary "
                           "keys of a user, disable and enable it.");
    }
    if (of_all && !users.empty())
        return iam::refuse(kInvalidArgument, "Ask for all users or for some, not both.");
    std::vector<Entity> parents;
    if (of_all) {
        Outcome<> allowed =
            scene.require({{"admin:ListUsers"}, {{"iam:ListUsers", blank(Entity::USER)}}});
        // After exactly these words, mc asks for the caller's own.
        if (!allowed) allowed.error().message = "Access Denied.";
        TRY(allowed);
        TRY_ASSIGN(parents, scene.view->entities(Entity::USER));
    }
    if (users.empty() && (!of_all || iam::is_root_or_socket(scene.who))) users.emplace_back();
    for (const std::string& name : users) {
        TRY_ASSIGN(parents.emplace_back(), parent_named(scene, name));
    }
    TRY_ASSIGN(auto accounts, accounts_of(scene, parents));
    json::object& answer = scene.answer.emplace_object();
    for (const Entity& user : parents) {
        const json::array& own = accounts[user.id()];
        if ((!exists(user) && user.name() != kUserOfRoot) || (own.empty() && type == "svcacc-only"))
            continue;
        answer[name_of_parent(scene, user)] = {
            {"serviceAccounts", own.empty() || type == "users-only" ? json::value() : own},
            {"stsKeys", nullptr}};
    }
    return {};
}

}  // namespace hamster::mcadmin::people
