// The queries of view.h about the cluster secret, the key that encrypts ("seals") the secrets in
// the metadata: which one is in use, and what is still sealed under the old one. In a row, `secret`
// is the number of the cluster secret that it is sealed under.
#include <algorithm>

#include "crypto/seal_contexts.h"
#include "meta/schema/limits.h"
#include "meta/schema/secret_rows.h"
#include "meta/view/view.h"
#include "meta/view/view_rows.h"
#include "proto/transfer.pb.h"

namespace hamster::meta {

namespace {

using OldSecrets = std::vector<View::OldSecret>;

// Fewer than one command may carry, so that the secrets of one more row still fit.
constexpr std::size_t kEnoughSecrets = kMaxResealed - kMaxMasterVersions;
static_assert(kMaxAlertDestinations <= kMaxMasterVersions);

// A row that cannot be parsed counts as empty, because ResealSecrets skips it too.
template <class Message>
Message read_secret_row(std::string_view value) {
    Message message;
    if (!message.ParseFromArray(value.data(), static_cast<int>(value.size()))) message.Clear();
    return message;
}

void add_old(Table table, std::string_view value, std::uint32_t secret, OldSecrets* out) {
    if (table == Table::kCredential) {
        const auto one = read_secret_row<proto::Credential>(value);
        if (one.secret() == secret || one.sealed_secret().empty()) return;
        out->push_back(
            {one.sealed_secret(), crypto::for_credential(one.access_key_id(), one.user_id())});
        return;
    }
    if (table == Table::kEntity) {
        const auto provider = read_secret_row<proto::Entity>(value);
        const proto::SignIn& one = provider.sign_in();
        if (one.secret() == secret || one.sealed_secret().empty()) return;
        out->push_back(
            {one.sealed_secret(), crypto::for_client_secret(provider.issuer(), one.client_id())});
        return;
    }
    if (table == Table::kTarget) {
        const auto one = read_secret_row<proto::FeedTarget>(value);
        if (one.secret() == secret || one.sealed_secrets().empty()) return;
        out->push_back({one.sealed_secrets(), crypto::for_feed_target(one.name())});
        return;
    }
    if (table == Table::kSystem) {  // of which only alerts_row() is listed
        const auto alerts = read_secret_row<proto::AlertDestinations>(value);
        for (const proto::AlertDestination& one : alerts.destinations()) {
            if (one.secret() == secret) continue;
            out->push_back({one.sealed_secrets(), crypto::for_alert(one.name())});
        }
        return;
    }
    if (table == Table::kBackupPlan) {
        const auto one = read_secret_row<proto::BackupPlan>(value);
        if (one.secret() == secret || one.sealed_secrets().empty()) return;
        out->push_back({one.sealed_secrets(), crypto::for_backup_plan(one.name())});
        return;
    }
    if (table == Table::kBackupRestore) {
        const auto one = read_secret_row<proto::BackupRestore>(value);
        if (one.secret() == secret || one.sealed_secrets().empty()) return;
        out->push_back({one.sealed_secrets(), crypto::for_backup_restore(one.id())});
        return;
    }
    if (table == Table::kRemote) {
        const auto one = read_secret_row<proto::Remote>(value);
        if (one.secret() == secret || one.sealed_secret().empty()) return;
        out->push_back({one.sealed_secret(), crypto::for_remote(one.name(), one.access_key_id())});
        return;
    }
    const auto key = read_secret_row<proto::MasterKey>(value);
    for (const auto& version : key.versions()) {
        // A key with `outside` is sealed by a master key outside the store instead.
        if (version.secret() == secret || !version.outside().empty()) continue;
        out->push_back({version.sealed(), crypto::for_master_key(key.name(), version.number())});
    }
}

}  // namespace

Result<proto::ClusterSecret> View::cluster_secret() const {
    TRY_ASSIGN(auto secret, load<proto::ClusterSecret>(*snapshot_, system_row("secret")));
    return secret ? *std::move(secret) : proto::ClusterSecret{};
}

Result<std::optional<proto::Rotation>> View::rotation() const {
    return load<proto::Rotation>(*snapshot_, system_row("rotation"));
}

Result<OldSecrets> View::old_secrets(const proto::Rotation& rotation) const {
    TRY_ASSIGN(const proto::ClusterSecret secret, cluster_secret());
    OldSecrets out;
    std::size_t rows = 0;
    TRY_ASSIGN(const proto::Level level, this->level());
    for (const std::string& all : secret_row_prefixes(level.level())) {
        const Table table = form_of_secret_row(all);
        const auto it = snapshot_->iterate_below(after_prefix(all));
        for (it->seek(std::max(all, rotation.resealed_to() + '\0')); it->valid(); it->next()) {
            if (out.size() >= kEnoughSecrets || ++rows > kMaxResealedRows) return out;
            add_old(table, it->value(), secret.number(), &out);
        }
        TRY(it->status());
    }
    TRY_ASSIGN(const auto trust, this->trust());
    if (!trust || trust->secret() == secret.number()) return out;
    TRY_ASSIGN(const proto::ClusterInfo info, cluster());
    out.push_back({trust->sealed_ca_key(), crypto::for_ca_key(info.cluster_id())});
    return out;
}

}  // namespace hamster::meta
