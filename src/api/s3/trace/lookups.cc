#include "s3/trace/lookups.h"

#include <fmt/format.h>

#include "base/encoding.h"
#include "meta/schema/object_lock.h"
#include "meta/view/named_versions.h"
#include "s3/auth/principals.h"
#include "s3/auth/rights.h"
#include "s3/ops/version_ids.h"

namespace hamster::s3 {

namespace {

Result<std::optional<proto::User>> user_behind(const meta::View& view,
                                               const proto::Credential& key) {
    return view.user(base::UserId::from_bytes(key.user_id()).value_or(base::UserId{}));
}

Result<std::optional<proto::Version>> traced_version(const meta::View& view,
                                                     const TraceRecord& request) {
    TRY_ASSIGN(const auto bucket, view.bucket(request.bucket));
    const auto id = bucket ? base::BucketId::from_bytes(bucket->bucket_id()) : std::nullopt;
    if (!id) return std::nullopt;
    if (request.version_id.empty()) return view.newest(*id, request.key);
    const auto version = ops::parse_version_text(request.version_id);
    if (!version) return std::nullopt;
    return meta::named_version(view, *id, request.key, *version);
}

}  // namespace

Result<void> name_claimed_key(const Context& context, const std::string& id, TraceRecord* request) {
    if (context.trace->is_root_key(id)) {
        request->access_key = id;
        request->user = "root";
        return {};
    }
    const meta::View view = context.metadata->here();
    TRY_ASSIGN(const auto key, view.credential(id));
    if (!key) return {};
    request->access_key = id;
    TRY_ASSIGN(const auto user, user_behind(view, *key));
    if (user) request->user = user->name();
    if (context.trace->is_root_key(key->session().parent_key())) request->user = "root";
    if (key->session().kind() != proto::KeySession::ROLE) return {};
    TRY_ASSIGN(const auto role, view.entity_by_id(key->session().role_id()));
    if (role) request->role = name_as_role(*role);
    return {};
}

Result<std::string> why_key_is_unusable(Context* context, const std::string& id) {
    if (context->trace->is_root_key(id)) return "Root's key has another secret now, and no token.";
    const meta::View view = context->metadata->here();
    TRY_ASSIGN(const auto key, view.credential(id));
    if (!key) {
        return "There is no such access key: it is mistyped, or was deleted. It is not shown, "
               "because it may be a secret in the wrong field.";
    }
    TRY_ASSIGN(const auto user, user_behind(view, *key));
    if (user && user->disabled()) return fmt::format("The user {} is disabled.", user->name());
    if (key->is_inactive()) return "The access key is disabled.";
    if (key->expires_ms() != 0 && key->expires_ms() <= context->metadata->clocks_now())
        return fmt::format("The access key expired at {}.", base::iso8601(key->expires_ms()));
    if (!key->has_session()) {
        return "The key works now, but this began before it was disabled or replaced, or it came "
               "with a session token. Sign in again.";
    }
    TRY_ASSIGN(const auto identity, identity_of_key(&context->policies, view, *key));
    if (!identity) {
        return "The temporary key has ended: the user, key, role or provider that it came from "
               "was disabled or deleted.";
    }
    const bool is_from_root = !user && !key->session().parent_key().empty();
    return fmt::format("The key is a temporary one, and came without its session token{}.",
                       is_from_root ? ", or root's key pair has changed since" : "");
}

Result<std::string> which_lock(const Context& context, const TraceRecord& request) {
    TRY_ASSIGN(const auto version, traced_version(context.metadata->here(), request));
    std::string text = reason_of_lock()->text;
    if (!version) return text;
    if (meta::has_legal_hold(*version)) text += " It has a legal hold.";
    const proto::Retention& retention = version->retention();
    if (retention.until_ms() <= context.metadata->retention_now()) return text;
    const bool yields = retention.mode() == proto::RETENTION_GOVERNANCE;
    return fmt::format("{} It has {} retention until {}. {}", text,
                       yields ? "GOVERNANCE" : "COMPLIANCE", base::iso8601(retention.until_ms()),
                       yields ? "A user with s3:BypassGovernanceRetention can ask to bypass that."
                              : "Nobody can shorten that.");
}

}  // namespace hamster::s3
