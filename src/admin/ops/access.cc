#include "admin/ops/access.h"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <map>
#include <utility>
#include <vector>

#include "admin/ops/users.h"
#include "iam/change.h"
#include "iam/rules.h"
#include "iam/web_token.h"
#include "s3/auth/built_in_policies.h"
#include "s3/auth/explain_access.h"
#include "s3/auth/principals.h"

namespace hamster::admin {

namespace json = boost::json;

namespace {

using iam::Outcome;
using proto::Entity;

// What users of the command line begin with. It is shown like a policy, but no document can say it.
constexpr std::string_view kOwnBuckets = "ownbuckets";

std::string text_or_empty(const json::value* value) {
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
}

struct AccessCall {
    const meta::View* view;
    const iam::KeyMaker* keys;
    const json::object* body;
    proto::Command* command;
    std::uint64_t now_ms;
    json::object answer = {};

    [[nodiscard]] std::string text(const char* name) const {
        return text_or_empty(body->if_contains(name));
    }
    [[nodiscard]] json::array list(const char* name) const {
        const json::value* value = body->if_contains(name);
        return value != nullptr && value->is_array() ? value->get_array() : json::array();
    }
    [[nodiscard]] Entity fresh(Entity::Kind kind) const {
        Entity entity;
        entity.set_kind(kind);
        entity.set_id(keys->new_id());
        entity.set_name(text("name"));
        entity.set_path("/");
        entity.set_created_ms(now_ms);
        return entity;
    }
    Outcome<> put(Entity entity) const {
        *command->mutable_change_access()->mutable_put() = std::move(entity);
        return {};
    }
    Outcome<> erase(Entity::Kind kind, std::string_view name) const {
        TRY_ASSIGN(const Entity entity, iam::find(*view, kind, name));
        TRY(iam::check_unused(*view, entity));
        command->mutable_change_access()->set_erase(entity.id());
        return {};
    }
    // Who gives a user `readonly` expects that it cannot write.
    void end_own_buckets(Entity* user) {
        if (user->kind() != Entity::USER || user->lacks_own_buckets()) return;
        if (!user->attached().empty() || !user->groups().empty()) {
            answer["note"] = user->name() + " has ownbuckets, too.";
            return;
        }
        user->set_lacks_own_buckets(true);
        answer["note"] = user->name() +
                         " may now do only what its policies allow. To let it use its own buckets "
                         "as before, attach ownbuckets too.";
    }
};

// The names of those who hold something, by its ARN or id and by their kind.
using NamesOfHolders = std::map<std::pair<std::string_view, Entity::Kind>, json::array>;

// Points into `all`.
NamesOfHolders names_of_holders(const std::vector<Entity>& all) {
    NamesOfHolders names;
    for (const Entity& one : all) {
        const auto add = [&](std::string_view held) {
            names[{held, one.kind()}].emplace_back(one.name());
        };
        std::ranges::for_each(one.attached(), add);
        std::ranges::for_each(one.groups(), add);
        if (one.kind() == Entity::USER && !one.lacks_own_buckets()) add(kOwnBuckets);
    }
    return names;
}

json::array names_in(const NamesOfHolders& names, std::string_view held, Entity::Kind kind) {
    const auto found = names.find({held, kind});
    return found == names.end() ? json::array() : found->second;
}

Outcome<> show_users(AccessCall& call) {
    TRY_ASSIGN(call.answer["users"], list_users(*call.view));
    return {};
}

Outcome<std::string> name_of_user(const AccessCall& call) {
    const json::value* name = call.body->if_contains("name");
    if (name != nullptr && name->is_string()) return call.text("name");
    return iam::refuse(iam::kInvalidInput, R"(send a JSON object with "name")");
}

Outcome<> set_disabled(AccessCall& call, bool disabled) {
    TRY_ASSIGN(const std::string name, name_of_user(call));
    return plan_disabling(*call.view, name, disabled, call.command);
}

Outcome<> delete_user(AccessCall& call) {
    TRY_ASSIGN(const std::string name, name_of_user(call));
    return plan_deleting(*call.view, name, call.command);
}

const Entity* built_in_named(const std::string& name) {
    const auto found = std::ranges::find(s3::built_in_policies(), name, &Entity::name);
    return found == s3::built_in_policies().end() ? nullptr : &*found;
}

Outcome<> list_policies(AccessCall& call) {
    TRY_ASSIGN(const auto holders, iam::all_holders(*call.view));
    TRY_ASSIGN(auto all, call.view->entities(Entity::POLICY));
    all.insert(all.begin(), s3::built_in_policies().begin(), s3::built_in_policies().end());
    json::array out;
    const NamesOfHolders names = names_of_holders(holders);
    const auto add = [&](std::string_view name, bool built_in, std::string_view text,
                         std::string_view arn) {
        out.push_back(json::object{{"name", name},
                                   {"built_in", built_in},
                                   {"users", names_in(names, arn, Entity::USER)},
                                   {"groups", names_in(names, arn, Entity::GROUP)},
                                   {"roles", names_in(names, arn, Entity::ROLE)},
                                   {"document", text}});
    };
    add(kOwnBuckets, true, "The user may make buckets, and do everything with those.", kOwnBuckets);
    for (const Entity& policy : all) {
        add(policy.name(), s3::is_built_in(policy), s3::document_of(policy), s3::arn_of(policy));
    }
    call.answer["policies"] = std::move(out);
    return {};
}

Outcome<> check_changeable(const std::string& name) {
    if (name != kOwnBuckets && built_in_named(name) == nullptr) return {};
    return iam::refuse(iam::kInvalidInput, name + " is built in, and cannot be changed");
}

Outcome<> put_policy(AccessCall& call) {
    TRY(check_changeable(call.text("name")));
    TRY_ASSIGN(const auto old, call.view->entity(Entity::POLICY, call.text("name")));
    const bool replaces = old && old->name() == call.text("name");
    if (replaces) call.answer["note"] = "It replaces the policy that had this name.";
    Entity policy = replaces ? *old : call.fresh(Entity::POLICY);
    TRY(iam::check_place(*call.view, policy));
    policy.clear_versions();
    TRY(iam::add_version(&policy, call.text("document"), call.now_ms));
    return call.put(std::move(policy));
}

Outcome<> delete_policy(AccessCall& call) {
    TRY(check_changeable(call.text("name")));
    return call.erase(Entity::POLICY, call.text("name"));
}

// IAM lets a policy have the name of a built-in one. Only the ARN tells them apart then.
Outcome<Entity> policy_named(const meta::View& view, const std::string& name) {
    TRY_ASSIGN(const auto found, name.starts_with("arn:") ? s3::policy_by_arn(view, name)
                                                          : view.entity(Entity::POLICY, name));
    const Entity* const built_in = built_in_named(name);
    if (found && built_in != nullptr) {
        return iam::refuse(iam::kInvalidInput, "two policies have this name: say " +
                                                   s3::arn_of(*found) + " or " +
                                                   s3::arn_of(*built_in));
    }
    if (!found && built_in == nullptr) return iam::not_found(Entity::POLICY, name);
    return found ? *found : *built_in;
}

Outcome<> set_attached(AccessCall& call, bool is_attached) {
    if (call.text("user") == "root")
        return iam::refuse(iam::kInvalidInput, "root has no policies: it may do everything");
    const bool is_user = call.body->contains("user");
    TRY_ASSIGN(Entity holder, iam::find(*call.view, is_user ? Entity::USER : Entity::GROUP,
                                        call.text(is_user ? "user" : "group")));
    const std::string name = call.text("name");
    if (name == kOwnBuckets) {
        if (!is_user) return iam::refuse(iam::kInvalidInput, "only users can have ownbuckets");
        holder.set_lacks_own_buckets(!is_attached);
        if (is_attached) holder.set_is_of_account(false);
        return call.put(std::move(holder));
    }
    TRY_ASSIGN(const Entity policy, policy_named(*call.view, name));
    if (is_attached) call.end_own_buckets(&holder);
    TRY(is_attached ? iam::attach(&holder, policy) : iam::detach(&holder, s3::arn_of(policy)));
    return call.put(std::move(holder));
}

Outcome<> test_policies(AccessCall& call) {
    s3::AccessQuestion question{call.text("user"), call.text("action"), call.text("resource"), {}};
    for (const json::value& fact : call.list("context")) {
        if (!fact.is_array()) continue;
        question.facts.emplace_back(s3::lower_case(text_or_empty(fact.get_array().if_contains(0))),
                                    text_or_empty(fact.get_array().if_contains(1)));
    }
    const auto answer = s3::explain_access(*call.view, question, call.now_ms);
    if (!answer) return iam::refuse(iam::kInvalidInput, answer.error().context);
    call.answer = {{"allowed", answer->allowed}, {"why", answer->why}};
    return {};
}

Outcome<> list_groups(AccessCall& call) {
    TRY_ASSIGN(const auto holders, iam::all_holders(*call.view));
    const NamesOfHolders names = names_of_holders(holders);
    json::array out;
    for (const Entity& group : holders) {
        if (group.kind() != Entity::GROUP) continue;
        json::array policies;
        for (const std::string& arn : group.attached())
            policies.emplace_back(arn.substr(arn.rfind('/') + 1));
        for (const proto::Pair& own : group.inline_policies()) policies.emplace_back(own.name());
        out.push_back(json::object{{"name", group.name()},
                                   {"users", names_in(names, group.id(), Entity::USER)},
                                   {"policies", std::move(policies)}});
    }
    call.answer["groups"] = std::move(out);
    return {};
}

Outcome<> create_group(AccessCall& call) {
    Entity group = call.fresh(Entity::GROUP);
    TRY(iam::check_place(*call.view, group));
    return call.put(std::move(group));
}

Outcome<> set_member(AccessCall& call, bool is_member) {
    TRY_ASSIGN(const Entity group, iam::find(*call.view, Entity::GROUP, call.text("name")));
    TRY_ASSIGN(Entity user, iam::find(*call.view, Entity::USER, call.text("user")));
    if (is_member) call.end_own_buckets(&user);
    TRY(is_member ? iam::join(&user, group) : iam::leave(&user, group));
    return call.put(std::move(user));
}

Outcome<> list_providers(AccessCall& call) {
    TRY_ASSIGN(const auto all, call.view->entities(Entity::PROVIDER));
    json::array out;
    for (const Entity& one : all) {
        out.push_back(
            json::object{{"name", one.issuer()},
                         {"arn", s3::arn_of(one)},
                         {"audiences", json::array(one.audiences().begin(), one.audiences().end())},
                         {"approved", one.is_approved()},
                         {"keys", one.keys().empty() ? "fetched" : "given"}});
    }
    call.answer["providers"] = std::move(out);
    return {};
}

Outcome<> put_provider(AccessCall& call) {
    Entity provider = call.fresh(Entity::PROVIDER);
    TRY(iam::set_issuer(&provider, call.text("name")));
    TRY_ASSIGN(const auto old, call.view->entity(Entity::PROVIDER, provider.name()));
    if (old && old->issuer() == provider.issuer()) provider = *old;
    TRY(iam::check_place(*call.view, provider));
    provider.clear_audiences();
    for (const json::value& audience : call.list("audiences")) {
        TRY(iam::add_audience(&provider, text_or_empty(&audience)));
    }
    provider.set_keys(call.text("keys"));
    if (!provider.keys().empty()) {
        const auto keys = iam::parse_key_set(provider.keys());
        if (!keys) return iam::refuse(iam::kInvalidInput, "-keys: " + keys.error().context);
    }
    provider.set_is_approved(true);
    call.answer["note"] = "Trust policies name it as " + s3::arn_of(provider);
    return call.put(std::move(provider));
}

Outcome<> delete_provider(AccessCall& call) {
    Entity named;
    TRY(iam::set_issuer(&named, call.text("name")));
    return call.erase(Entity::PROVIDER, named.name());
}

struct AccessRoute {
    std::string_view path;
    Outcome<> (*run)(AccessCall& call);
    bool is_read = false;
};
constexpr AccessRoute kAccessRoutes[] = {
    {"/v1/users", show_users, true},
    {"/v1/users/disable", [](AccessCall& call) { return set_disabled(call, true); }},
    {"/v1/users/enable", [](AccessCall& call) { return set_disabled(call, false); }},
    {"/v1/users/delete", delete_user},
    {"/v1/policies", list_policies, true},
    {"/v1/policies/put", put_policy},
    {"/v1/policies/delete", delete_policy},
    {"/v1/policies/attach", [](AccessCall& call) { return set_attached(call, true); }},
    {"/v1/policies/detach", [](AccessCall& call) { return set_attached(call, false); }},
    {"/v1/policies/test", test_policies},
    {"/v1/groups", list_groups, true},
    {"/v1/groups/create", create_group},
    {"/v1/groups/delete",
     [](AccessCall& call) { return call.erase(Entity::GROUP, call.text("name")); }},
    {"/v1/groups/add", [](AccessCall& call) { return set_member(call, true); }},
    {"/v1/groups/remove", [](AccessCall& call) { return set_member(call, false); }},
    {"/v1/providers", list_providers, true},
    {"/v1/providers/put", put_provider},
    {"/v1/providers/delete", delete_provider},
};

const AccessRoute* access_route(std::string_view path) {
    const AccessRoute* const found = std::ranges::find(kAccessRoutes, path, &AccessRoute::path);
    return found == std::end(kAccessRoutes) ? nullptr : found;
}

std::vector<std::string_view> access_paths(bool is_read) {
    std::vector<std::string_view> paths;
    for (const AccessRoute& route : kAccessRoutes) {
        if (route.is_read == is_read) paths.push_back(route.path);
    }
    return paths;
}

}  // namespace

std::vector<std::string_view> access_reads() { return access_paths(true); }
std::vector<std::string_view> access_changes() { return access_paths(false); }
bool is_about_access(std::string_view path) { return access_route(path) != nullptr; }

runtime::Task<Result<std::string>> perform_on_access(meta::Group* group,
                                                     runtime::BlockingPool* pool,
                                                     iam::KeyMaker keys, std::string path,
                                                     json::object body) {
    std::string answer;
    iam::Plan plan = [&](const meta::View& view, proto::Command* command) -> Outcome<> {
        AccessCall call{&view, &keys, &body, command, group->clocks_now()};
        TRY(access_route(path)->run(call));
        answer = json::serialize(call.answer);
        return {};
    };
    auto changed = co_await iam::change(group, pool, std::move(plan));
    if (!changed) co_return std::unexpected(changed.error().as_error());
    co_return answer;
}

}  // namespace hamster::admin
