#include "mcadmin/people/scene.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/serialize.hpp>

#include "access/admin_actions.h"
#include "base/letters.h"
#include "iam/change.h"
#include "iam/stops.h"
#include "meta/schema/level.h"
#include "s3/auth/principals.h"
#include "s3/front/change_log.h"

namespace hamster::mcadmin::people {

using runtime::Task;

namespace {

bool ask_policies(const Scene& scene, decltype(&s3::AccessCheck::allows) question,
                  std::string_view action) {
    const s3::RequestFacts::About about{.head = &scene.query->head(),
                                        .who = &scene.rights(),
                                        .settings = scene.context->settings,
                                        .now_ms = scene.context->world->clock.unix_ms()};
    const s3::RequestFacts facts(about);
    s3::AccessCheck check(&scene.rights(), &facts, {});
    return (check.*question)(action, access::kAdminResource);
}

Outcome<> check_has_rights(const Scene& scene) {
    const s3::Rights& who = scene.rights();
    if (who.is_temporary && who.kind != access::Caller::Kind::kRoleSession) {
        return iam::refuse(iam::kAccessDenied,
                           "Access Denied. Of temporary keys, only those of roles can do this.");
    }
    if (who.has_all || who.has_own_buckets || !who.of_identity.all().empty()) return {};
    return iam::refuse(iam::kAccessDenied, "Access Denied. You have no policy yet.");
}

void log_deed(const Call& call, const s3::Changer& by, const Deed& deed, const Outcome<>& done) {
    if (deed.operation.empty()) return;
    const auto all = admin::operations();
    const auto same = std::ranges::find(all, deed.operation, &admin::Operation::name);
    if (same != all.end()) call.last_asked = &*same;
    const std::string_view error_code = done ? "" : done.error().code.name;
    auto record = s3::change_record(deed.operation, error_code, by, call.context);
    if (!record) return;
    // What was refused may be a secret in the wrong place.
    if (done)
        record->text("target", deed.target).object("arguments", json::serialize(deed.details));
    record->write();
}

Task<Outcome<json::value>> run_steps(Call* call, Plan plan) {
    const s3::VerifiedQuery query = call->query();
    const s3::Changer by{*call->head, query.identity(), query.request_id(), kVia};
    const s3::Context& loop = *call->context;
    // Without the policies that the loop remembers.
    s3::Context apart{.world = loop.world,
                      .metadata = loop.metadata,
                      .objects = loop.objects,
                      .settings = loop.settings,
                      .metrics = loop.metrics,
                      .generation = loop.generation,
                      .trace = loop.trace};
    std::size_t step = 0;
    bool has_more = true;
    std::uint64_t stopped_ms = 0;
    Deed deed;
    json::value answer;
    const iam::Plan one = [&](const meta::View& view, proto::Command* command) -> Outcome<> {
        s3::Identity fresh;
        TRY_ASSIGN(const auto* who, s3::confirm_key(&apart, view, query.identity(), &fresh));
        TRY_ASSIGN(const proto::Level level, view.level());
        Scene scene{
            {&apart, &query, who, &view, &call->shared->keys, command, loop.metadata->clocks_now()},
            call->shared,
            level.level(),
            step};
        const Outcome<> planned = plan(scene);
        deed = std::move(scene.deed);
        TRY(planned);
        has_more = scene.has_more;
        answer = std::move(scene.answer);
        if (!command->has_change_access()) return {};
        if (scene.level < meta::kLikeMinioFrom) {
            return iam::refuse(kConflict,
                               fmt::format("`mc admin` can change users, groups, policies and keys "
                                           "when all nodes run release {} or later.",
                                           meta::release_of(meta::kLikeMinioFrom)));
        }
        *command->mutable_caller() =
            s3::caller_of(deed.operation, by, *loop.settings, deed.details);
        const proto::ChangeAccess& change = command->change_access();
        const proto::Credential& key =
            (change.has_first_key() ? change.first_key() : change.put_key()).credential();
        stopped_ms = std::max(
            {stopped_ms, iam::resumes_at(*command), key.is_inactive() ? 0 : key.stopped_ms()});
        return {};
    };
    while (has_more) {
        deed = {};
        const auto done =
            co_await iam::change(loop.metadata, &loop.world->pool, one, &query.identity());
        log_deed(*call, by, deed, done);
        CO_TRY(done);
        ++step;
    }
    co_await iam::outwait_stop(&loop.world->clock, stopped_ms);
    co_return answer;
}

}  // namespace

Outcome<> check_exists(const Entity& entity) {
    if (exists(entity)) return {};
    std::string_view code = "XMinioAdminNoSuchUser";
    if (entity.kind() == Entity::GROUP) code = "XMinioAdminNoSuchGroup";
    if (entity.kind() == Entity::POLICY) code = "XMinioAdminNoSuchPolicy";
    const bool is_of_minio = entity.kind() == Entity::POLICY && entity.name() == "diagnostics";
    return iam::refuse(
        {code, 404},
        fmt::format("The {} `{}` does not exist.{}", base::lower_case(iam::word_of(entity.kind())),
                    entity.name(), is_of_minio ? " In Hamster, `auditor` does its job." : ""));
}

Entity blank(Entity::Kind kind, std::string_view name) {
    Entity entity;
    entity.set_kind(kind);
    entity.set_name(std::string(name));
    entity.set_path("/");
    return entity;
}

bool Scene::is_caller(const Entity& user) const {
    return !rights().is_temporary && user.id() == rights().person.view();
}

bool Scene::has_admin_action(std::string_view action) const {
    return s3::why_no_admin_actions(rights(), level).empty() &&
           ask_policies(*this, &s3::AccessCheck::allows, action);
}

Outcome<> Scene::require(const Need& need) const {
    HAMSTER_ASSERT(!need.admin.empty());
    TRY(check_has_rights(*this));
    for (const auto* actions : {&need.admin, &need.in_minio}) {
        for (const std::string_view action : *actions) {
            if (!ask_policies(*this, &s3::AccessCheck::denies, action)) continue;
            return iam::refuse(iam::kAccessDenied,
                               fmt::format("Access Denied. A policy denies you {}.", action));
        }
    }
    const auto has = [this](std::string_view action) { return has_admin_action(action); };
    if (std::ranges::all_of(need.admin, has)) return {};
    const std::string needs =
        fmt::format("Access Denied. This needs {}", fmt::join(need.admin, " and "));
    if (need.iam.empty()) return iam::refuse(iam::kAccessDenied, needs + ".");
    for (const Need::OfIam& one : need.iam) {
        s3::QueryQuestion question{
            .permission = one.action, .resource = s3::arn_of(one.resource), .is_own = need.is_own};
        if (!one.policy_arn.empty()) question.facts.emplace_back("iam:policyarn", one.policy_arn);
        Outcome<> allowed = authorize(rights(), std::move(question), one.resource);
        if (allowed) continue;
        allowed.error().message = fmt::format("{}, or {}.", needs, one.action);
        return allowed;
    }
    return {};
}

Outcome<Entity> Scene::find(Entity::Kind kind, std::string_view name) const {
    TRY_ASSIGN(auto found, view->entity(kind, name));
    return found && found->name() == name ? std::move(*found) : blank(kind, name);
}

Outcome<> Scene::make(Entity* entity) const {
    // MinIO's lists have commas between the names.
    if (entity->name().contains(',')) return iam::refuse(kInvalidArgument, "A name has no comma.");
    entity->set_id(keys->new_id());
    entity->set_created_ms(now_ms);
    if (entity->kind() == Entity::USER) {
        entity->set_lacks_own_buckets(true);
        entity->set_is_of_account(true);
    }
    return iam::check_place(*view, *entity);
}

Answered run(Call* call, Form form, Plan plan) {
    CO_TRY_ASSIGN(auto answer, co_await run_steps(call, std::move(plan)));
    if (form == Form::kJson) co_return json_reply(answer);
    if (form == Form::kSealed) co_return co_await call->sealed_reply(json::serialize(answer));
    s3::Reply reply;
    reply.status = form == Form::kNoContent ? 204 : 200;
    co_return reply;
}

Answered run_opened(Call* call, Form form, PlanWithBody plan) {
    CO_TRY(co_await run_steps(call, check_has_rights));
    CO_TRY_ASSIGN(auto text, co_await call->open_body());
    CO_TRY_ASSIGN(const json::object body, object_in(text));
    Plan with_body = [&](Scene& scene) { return plan(scene, body); };
    co_return co_await run(call, form, std::move(with_body));
}

}  // namespace hamster::mcadmin::people
