#include "mcadmin/people/key_plans.h"

#include <fmt/format.h>

#include "access/bounds.h"
#include "admin/identities.h"
#include "admin/ops/chosen_pairs.h"
#include "base/encoding.h"
#include "crypto/digest.h"
#include "crypto/sealed_for.h"
#include "iam/giving.h"
#include "iam/key_names.h"
#include "iam/key_origins.h"
#include "iam/stops.h"
#include "meta/view/temporary_keys.h"
#include "s3/minio/usable_buckets.h"

namespace hamster::mcadmin::people {

namespace {

constexpr iam::FaultCode kKeyNotAllowed{"XMinioIAMServiceAccountNotAllowed", 400};
constexpr std::size_t kMaxKeysWithoutAdmin = 100;          // of a user, as in the console
constexpr std::uint64_t kLastEndMs = 253'402'300'799'999;  // dates have four digits
constexpr std::string_view kPolicyOfRoot = "rights-of-root";
constexpr std::string_view kRightsOfRoot =
    R"({"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["*","admin:*"],"Resource":"*"}]})";

Outcome<> check_pair(const Scene& scene, const iam::KeyPair& pair) {
    const auto good =
        admin::check_chosen_pair(*scene.shared->root, scene.shared->allows_weak_keys, pair);
    if (!good) return iam::refuse(kInvalidArgument, good.error().context);
    TRY_ASSIGN(const bool is_revoked, iam::was_revoked(*scene.view, *scene.keys, pair));
    if (!is_revoked || scene.has_admin_action("admin:CreateKey")) return {};
    return iam::refuse(iam::kAccessDenied,
                       "Access Denied. This key pair was deleted. Choose another secret; to set it "
                       "again needs admin:CreateKey.");
}

// Applies all of the request to the key, except for the id and the secret.
Outcome<> fulfil(Scene& scene, const KeyWish& wish, proto::Credential* key) {
    TRY(iam::check_key_name(*scene.view, wish.name));
    if (!iam::is_key_description(wish.description)) {
        return iam::refuse(kInvalidArgument, fmt::format("A description has at most {} bytes.",
                                                         iam::kMaxKeyDescriptionBytes));
    }
    const std::uint64_t end_ms = wish.expires_ms.value_or(0);
    if (end_ms != 0 && (end_ms <= scene.now_ms || end_ms > kLastEndMs))
        return iam::refuse(kInvalidArgument, "The end of the key must be in the future.");
    if (!wish.name.empty()) key->set_name(wish.name);
    if (!wish.description.empty()) key->set_description(wish.description);
    if (wish.is_off) key->set_is_inactive(*wish.is_off);
    if (wish.policy) key->set_policy(*wish.policy);
    if (wish.expires_ms) key->set_expires_ms(end_ms);
    json::object& details = scene.deed.details;
    details["access_key_id"] = key->access_key_id();
    if (!key->name().empty()) details["key_name"] = key->name();
    if (key->is_inactive()) details["inactive"] = true;
    if (key->expires_ms() != 0) details["expires"] = base::iso8601(key->expires_ms());
    if (!key->policy().empty()) details["policy"] = key->policy();
    return {};
}

Outcome<iam::KeyPair> make_key(Scene& scene, const Entity& user, const KeyWish& wish,
                               proto::Credential* key) {
    iam::KeyPair pair = scene.keys->lasting_pair();
    if (!wish.id.empty()) pair.access_key_id = wish.id;
    if (!wish.secret.empty()) pair.secret_access_key = wish.secret;
    TRY(check_pair(scene, pair));
    TRY_ASSIGN(const auto holder, scene.view->credential(pair.access_key_id));
    TRY_ASSIGN(const auto namesake, scene.view->user_by_name(pair.access_key_id));
    if (holder || (namesake && namesake->user_id() != user.id()))
        return iam::refuse(kKeyNotAllowed, admin::key_id_taken().message);
    *key = scene.keys->sealed(pair, user.id());
    TRY(fulfil(scene, wish, key));
    // `stopped_ms` invalidates earlier sessions. Without it, the temporary keys of a revoked key
    // that had this id would work again.
    TRY_ASSIGN(const auto sessions, meta::temporary_keys_from(*scene.view, pair.access_key_id, 0));
    if (!sessions.empty()) key->set_stopped_ms(scene.now_ms);
    TRY(iam::note_new_secret(*scene.view, *scene.keys, scene.who, pair, scene.now_ms, key));
    return pair;
}

Outcome<> check_not_of_root(const Scene& scene, const Entity& user) {
    if (user.name() != kUserOfRoot || iam::is_root_or_socket(scene.who) || scene.is_caller(user))
        return {};
    return iam::refuse(iam::kAccessDenied,
                       "Access Denied. Only root makes and changes keys of root.");
}

// True if a restricted key acts on its own user, also through an assumed role.
bool is_limited_towards(const Scene& scene, const Entity& user) {
    return user.id() == scene.rights().person.view() && !is_unlimited(scene);
}

// Whether one policy is narrower than another cannot be decided, so it must be the same.
Outcome<> inherit_limits(const Scene& scene, KeyWish* wish) {
    TRY_ASSIGN(const auto signer, scene.view->credential(scene.who->access_key_id));
    if (!signer || signer->has_session()) {
        return iam::refuse(iam::kAccessDenied,
                           "Access Denied. A temporary key makes no lasting key for its own user.");
    }
    if (wish->policy.value_or("").empty()) wish->policy = signer->policy();
    if (wish->expires_ms.value_or(0) == 0) wish->expires_ms = signer->expires_ms();
    if ((signer->policy().empty() || wish->policy == signer->policy()) &&
        (signer->expires_ms() == 0 || wish->expires_ms <= signer->expires_ms())) {
        return {};
    }
    return iam::refuse(
        iam::kAccessDenied,
        "Access Denied. Your key has a limit: a new key gets the same policy, and ends no later.");
}

// To give a key another secret, policy or end is to revoke it and to make another one.
Need need_to_change(const Entity& user, const proto::Credential& old, const KeyWish& wish) {
    const bool replaces = !wish.secret.empty() || wish.policy || wish.expires_ms;
    const bool renames = !wish.name.empty() || !wish.description.empty();
    const bool is_users_own = old.access_key_id() == user.name();
    Need need{.admin = {},
              .in_minio = {is_users_own ? "admin:CreateUser" : "admin:UpdateServiceAccount"}};
    if (replaces || renames || wish.is_off != true) need.admin.emplace_back("admin:CreateKey");
    if (replaces || wish.is_off) need.admin.emplace_back("admin:RevokeKey");
    if (replaces) need.iam = {{"iam:CreateAccessKey", user}, {"iam:DeleteAccessKey", user}};
    if (!replaces || renames || wish.is_off) need.iam.push_back({"iam:UpdateAccessKey", user});
    return need;
}

}  // namespace

std::unexpected<iam::Fault> no_such_account() {
    return iam::refuse({"XMinioInvalidIAMCredentials", 404},
                       "The specified service account is not found.");
}

bool is_unlimited(const Scene& scene) {
    return scene.rights().expires_ms == 0 && scene.rights().of_key.all().empty();
}

bool stands_for_root(const Entity& user) {
    const int place = iam::place_of(user.inline_policies(), kPolicyOfRoot);
    if (user.name() != kUserOfRoot || place < 0) return false;
    const auto policy =
        access::parse_policy(user.inline_policies(place).value(), access::PolicyKind::kIdentity);
    return policy && access::admin_actions_at_most(*policy).any();
}

Outcome<iam::KeyPair> plan_user_with_key(Scene& scene, Entity user, const KeyWish& wish) {
    TRY(scene.make(&user));
    iam::set_pair(user.mutable_tags(), s3::kListingTag, s3::kListsUsable);
    scene.put(user);
    return make_key(scene, user, wish, scene.change().mutable_first_key()->mutable_credential());
}

Outcome<iam::KeyPair> plan_new_key(Scene& scene, const Entity& user, KeyWish wish) {
    TRY(scene.require({{"admin:CreateKey"},
                       {{"iam:CreateAccessKey", user}},
                       {"admin:CreateServiceAccount"},
                       scene.is_caller(user)}));
    TRY(check_not_of_root(scene, user));
    if (is_limited_towards(scene, user)) {
        TRY(inherit_limits(scene, &wish));
    }
    if (user.name() == kUserOfRoot && !exists(user)) {
        Entity of_root = user;
        iam::set_pair(of_root.mutable_inline_policies(), kPolicyOfRoot, kRightsOfRoot);
        return plan_user_with_key(scene, std::move(of_root), wish);
    }
    TRY(check_exists(user));
    // An existing user of this name never gets root's rights: somebody may already have one of its
    // keys.
    if (user.name() == kUserOfRoot && iam::place_of(user.inline_policies(), kPolicyOfRoot) < 0) {
        return iam::refuse(kConflict, fmt::format("Another user has the name {}, which is for the "
                                                  "service accounts of root. Rename or delete it.",
                                                  kUserOfRoot));
    }
    if (!scene.has_admin_action("admin:CreateKey")) {
        scene.subject = user;
        TRY_ASSIGN(const auto keys, scene.keys_of_subject());
        if (keys.size() >= kMaxKeysWithoutAdmin) {
            return iam::refuse(iam::kLimitExceeded,
                               fmt::format("The user has {} keys. Remove one first.", keys.size()));
        }
    }
    return make_key(scene, user, wish, scene.change().mutable_put_key()->mutable_credential());
}

Outcome<> plan_key_change(Scene& scene, const Entity& user, const proto::Credential& old,
                          const KeyWish& wish, bool is_own) {
    Need need = need_to_change(user, old, wish);
    need.is_own = is_own;
    TRY(scene.require(need));
    if (!exists(user)) return no_such_account();
    TRY(check_not_of_root(scene, user));
    if (is_limited_towards(scene, user)) {
        return iam::refuse(
            iam::kAccessDenied,
            "Access Denied. A key with a policy or an end changes no key of its own user.");
    }
    proto::Credential key = old;
    TRY(fulfil(scene, wish, &key));
    const std::string context = crypto::for_credential(old.access_key_id(), old.user_id());
    TRY_ASSIGN(
        const std::string present,
        scene.keys->secrets->open(base::as_bytes(old.sealed_secret()), base::as_bytes(context)));
    const iam::KeyPair pair{old.access_key_id(), wish.secret.empty() ? present : wish.secret};
    // Digests are compared, so that the timing reveals nothing about the secret.
    const bool has_new_secret = crypto::sha256(base::as_bytes(present)) !=
                                crypto::sha256(base::as_bytes(pair.secret_access_key));
    if (has_new_secret) {
        TRY(check_pair(scene, pair));
        scene.deed.details["has_new_secret"] = true;
    } else {
        proto::Credential switched = old;
        switched.set_is_inactive(key.is_inactive());
        if (switched.SerializeAsString() == key.SerializeAsString()) {
            if (key.is_inactive() == old.is_inactive()) return {};
            return iam::plan_key_status(*scene.view, old, key.is_inactive(), scene.now_ms,
                                        scene.command);
        }
    }
    // Sessions must not outlast the old secret, or an end that has come nearer.
    const bool ends_sooner =
        key.expires_ms() != 0 && (old.expires_ms() == 0 || key.expires_ms() < old.expires_ms());
    if (has_new_secret || ends_sooner || key.is_inactive() != old.is_inactive())
        key.set_stopped_ms(std::max(scene.now_ms, old.stopped_ms() + 1));
    if (has_new_secret) {
        TRY(iam::note_new_secret(*scene.view, *scene.keys, scene.who, pair, scene.now_ms, &key));
    }
    const proto::Credential sealed = scene.keys->sealed(pair, old.user_id());
    key.set_sealed_secret(sealed.sealed_secret());
    key.set_secret(sealed.secret());
    *scene.change().mutable_put_key()->mutable_credential() = std::move(key);
    return {};
}

}  // namespace hamster::mcadmin::people
