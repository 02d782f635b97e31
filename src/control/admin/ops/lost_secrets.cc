#include "admin/ops/lost_secrets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>
#include <vector>

#include "crypto/seal_contexts.h"
#include "meta/schema/replication.h"
#include "meta/view/feed_targets.h"
#include "meta/view/links.h"

namespace hamster::admin {

namespace {

constexpr std::size_t kMostLostSecretsNamed = 10;

Result<std::vector<std::string>> lost_secrets(const meta::View& view,
                                              const crypto::SecretRing& secrets) {
    std::vector<std::string> lost;
    const auto check = [&](const std::string& sealed, const std::string& context,
                           std::string what) {
        if (sealed.empty() || secrets.open(base::as_bytes(sealed), base::as_bytes(context))) return;
        lost.push_back(std::move(what));
    };
    TRY_ASSIGN(const auto targets, meta::feed_targets(view));
    for (const proto::FeedTarget& target : targets) {
        check(target.sealed_secrets(), crypto::for_feed_target(target.name()),
              target.has_webhook() ? "the webhook " + target.name() : "the audit export");
    }
    TRY_ASSIGN(const auto remotes, meta::remotes(view));
    for (const proto::Remote& remote : remotes) {
        check(remote.sealed_secret(), crypto::for_remote(remote.name(), remote.access_key_id()),
              meta::is_remote_name(remote.name()) ? "the remote " + remote.name()
                                                  : "the second site or the source of an import");
    }
    TRY_ASSIGN(const auto providers, view.entities(proto::Entity::PROVIDER));
    for (const proto::Entity& provider : providers) {
        check(provider.sign_in().sealed_secret(),
              crypto::for_client_secret(provider.issuer(), provider.sign_in().client_id()),
              "single sign-on at " + provider.name());
    }
    TRY_ASSIGN(const auto keys, view.long_term_credentials());
    for (const proto::Credential& key : keys) {
        check(key.sealed_secret(), crypto::for_credential(key.access_key_id(), key.user_id()),
              "the key " + key.access_key_id());
    }
    return lost;
}

}  // namespace

Result<std::optional<std::string>> note_on_lost_secrets(const meta::View& view,
                                                        const crypto::SecretRing& secrets) {
    TRY_ASSIGN(const proto::ClusterSecret in_use, view.cluster_secret());
    if (in_use.lost().empty() || !secrets.why_locked().empty()) return std::nullopt;
    TRY_ASSIGN(std::vector<std::string> lost, lost_secrets(view, secrets));
    if (lost.empty()) return std::nullopt;
    if (const std::size_t all = lost.size(); all > kMostLostSecretsNamed) {
        lost.resize(kMostLostSecretsNamed);
        lost.push_back(fmt::format("and {} more", all - kMostLostSecretsNamed));
    }
    return fmt::format(
        "these have lost their secrets with the master key, and do not work. Set each again, or "
        "delete it: {}",
        fmt::join(lost, ", "));
}

}  // namespace hamster::admin
