// Applies the steps that replace the cluster secret (the key that encrypts, or "seals", the secrets
// in the metadata) or the CA (the row `trust`). The next one is used only after every member knows
// it (docs/adr/0026).
#include <algorithm>
#include <map>

#include "base/planted.h"
#include "crypto/certificate.h"
#include "crypto/digest.h"
#include "crypto/secret_ring.h"
#include "meta/apply/handlers.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/limits.h"
#include "meta/schema/secret_rows.h"
#include "meta/system/backup_state.h"
#include "meta/system/system_rows.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;
using proto::Rotation;

Result<std::optional<Rotation>> load_rotation(const Txn& txn) {
    return txn.load<Rotation>(system_row("rotation"));
}

// `was_clear`: the CA predates the master key, and is to be replaced.
Result<void> set_ca_was_clear(Txn& txn, bool was_clear) {
    TRY_ASSIGN(auto trust, txn.load<proto::Trust>(system_row("trust")));
    if (!trust || trust->was_clear() == was_clear) return {};
    trust->set_was_clear(was_clear);
    txn.put(system_row("trust"), *trust);
    return {};
}

// A secret is identified by its fingerprint (`mark` in the schema); the secret itself is never in a
// row. `Rotation.other` names the one that is not in use: first the next, then the previous.
CommandResult begin_secret(Txn& txn, const proto::BeginRotation& command, Rotation rotation) {
    if (command.present().size() != crypto::kSecretFingerprintBytes ||
        command.next().size() != crypto::kSecretFingerprintBytes ||
        command.next() == command.present()) {
        return refuse(Answer::INVALID_REQUEST, "malformed marks");
    }
    TRY_ASSIGN(proto::ClusterSecret secret, load_secret(txn));
    if (!secret.mark().empty() && secret.mark() != command.present()) {
        return refuse(Answer::SECRET_CHANGED, "another cluster secret is in use");
    }
    secret.set_mark(command.present());  // the first secret has no stored fingerprint
    if (command.is_lost() && !std::ranges::contains(secret.lost(), command.present()))
        secret.add_lost(command.present());
    if (command.was_clear()) {  // The old secret opens the CA's key in older metadata.
        TRY(set_ca_was_clear(txn, true));
    }
    rotation.set_other(command.next());
    txn.put(system_row("secret"), secret);
    txn.put(system_row("rotation"), rotation);
    return Answer{};
}

CommandResult begin_ca(Txn& txn, const proto::BeginRotation& command, Rotation rotation) {
    const std::string& next = command.ca_certificate();
    TRY_ASSIGN(const auto trust, txn.load<proto::Trust>(system_row("trust")));
    if (!trust || next.empty() || next.size() > crypto::kMaxCertificate ||
        next == trust->ca_certificate() || command.sealed_ca_key().empty() ||
        command.sealed_ca_key().size() > kMaxSealedKeyBytes) {
        return refuse(Answer::INVALID_REQUEST, "malformed CA");
    }
    TRY_ASSIGN(const std::uint32_t secret, current_secret_number(txn));
    if (command.secret() != secret) return refuse_secret();
    TRY(set_ca_was_clear(txn, false));
    rotation.set_other(crypto::sha256(base::as_bytes(next)));
    rotation.set_ca_certificate(next);
    rotation.set_sealed_ca_key(command.sealed_ca_key());
    txn.put(system_row("rotation"), rotation);
    return Answer{};
}

// From here on, new values are encrypted under the next secret.
Result<void> use_next_secret(Txn& txn, Rotation& rotation) {
    TRY_ASSIGN(proto::ClusterSecret secret, load_secret(txn));
    const std::string old = secret.mark();
    secret.set_mark(rotation.other());
    secret.set_number(secret.number() + 1);
    rotation.set_other(old);
    txn.put(system_row("secret"), secret);
    return invalidate_backups(txn, BackupInvalidation::kSecret, 0);
}

// From here on, the next CA signs certificates, and the previous one does not.
Result<void> use_next_ca(Txn& txn, Rotation& rotation) {
    const std::string row = system_row("trust");
    TRY_ASSIGN(auto trust, txn.load<proto::Trust>(row));
    if (!trust) return Txn::contradiction(row);
    TRY_ASSIGN(const std::uint32_t secret, current_secret_number(txn));
    const std::string old = trust->ca_certificate();
    trust->set_ca_certificate(rotation.ca_certificate());
    trust->set_sealed_ca_key(rotation.sealed_ca_key());
    trust->set_secret(secret);
    rotation.set_ca_certificate(old);
    rotation.set_other(crypto::sha256(base::as_bytes(old)));
    rotation.clear_sealed_ca_key();
    txn.put(row, *trust);
    return {};
}

// Replaces encrypted values by their re-encrypted forms, row by row.
class Resealing {
  public:
    // `command` must outlive this object.
    Resealing(const proto::ResealSecrets& command, std::uint32_t secret) : secret_(secret) {
        for (const auto& one : command.secrets()) renewed_[one.old()] = &one.sealed();
    }
    // Returns whether the whole row is encrypted under the present secret now. An unreadable row is
    // skipped.
    Result<bool> pass(Txn& txn, const std::string& row) {
        bool is_done = true;
        const auto renew = [&](Txn& part) -> Result<void> {
            TRY_ASSIGN(is_done, renew_row(part, row));
            return {};
        };
        TRY(txn.attempt(renew));
        return is_done;
    }
    [[nodiscard]] std::uint64_t count() const { return count_; }

  private:
    template <class Holder>
    bool renew(Holder& holder, std::string* sealed) {
        if (holder.secret() == secret_) return true;
        const auto found = renewed_.find(*sealed);
        if (found == renewed_.end()) return false;  // it was changed since the command was made
        *sealed = *found->second;
        holder.set_secret(secret_);
        ++count_;
        return true;
    }
    Result<bool> renew_alerts(Txn& txn) {
        TRY_ASSIGN(auto alerts, txn.load<proto::AlertDestinations>(alerts_row()));
        if (!alerts) return true;
        for (proto::AlertDestination& one : *alerts->mutable_destinations()) {
            if (!renew(one, one.mutable_sealed_secrets())) return false;
        }
        txn.put(alerts_row(), *alerts);
        return true;
    }
    Result<bool> renew_row(Txn& txn, const std::string& row) {
        if (row == alerts_row()) return renew_alerts(txn);
        switch (form_of_secret_row(row)) {
            case Table::kMasterKey: {
                TRY_ASSIGN(auto key, txn.load<proto::MasterKey>(row));
                for (auto& version : *key->mutable_versions()) {
                    if (!version.outside().empty()) continue;
                    if (!renew(version, version.mutable_sealed())) return false;
                }
                txn.put(row, *key);
                return true;
            }
            case Table::kEntity: {
                TRY_ASSIGN(auto provider, txn.load<proto::Entity>(row));
                if (!provider || provider->sign_in().sealed_secret().empty()) return true;
                proto::SignIn& sign_in = *provider->mutable_sign_in();
                if (!renew(sign_in, sign_in.mutable_sealed_secret())) return false;
                txn.put(row, *provider);
                return true;
            }
            case Table::kCredential: {
                TRY_ASSIGN(auto credential, txn.load<proto::Credential>(row));
                if (!renew(*credential, credential->mutable_sealed_secret())) return false;
                txn.put(row, *credential);
                return true;
            }
            case Table::kTarget: {
                TRY_ASSIGN(auto target, txn.load<proto::FeedTarget>(row));
                if (!target || target->sealed_secrets().empty()) return true;
                if (!renew(*target, target->mutable_sealed_secrets())) return false;
                txn.put(row, *target);
                return true;
            }
            case Table::kBackupPlan: {
                TRY_ASSIGN(auto plan, txn.load<proto::BackupPlan>(row));
                if (!plan || plan->sealed_secrets().empty()) return true;
                if (!renew(*plan, plan->mutable_sealed_secrets())) return false;
                txn.put(row, *plan);
                return true;
            }
            case Table::kBackupRestore: {
                TRY_ASSIGN(auto restore, txn.load<proto::BackupRestore>(row));
                if (!restore || restore->sealed_secrets().empty()) return true;
                if (!renew(*restore, restore->mutable_sealed_secrets())) return false;
                txn.put(row, *restore);
                return true;
            }
            case Table::kRemote: {
                TRY_ASSIGN(auto remote, txn.load<proto::Remote>(row));
                if (!remote || remote->sealed_secret().empty()) return true;
                if (!renew(*remote, remote->mutable_sealed_secret())) return false;
                txn.put(row, *remote);
                return true;
            }
            default: {
                TRY_ASSIGN(auto trust, txn.load<proto::Trust>(row));
                if (!trust || base::simulator_injects(base::Bug::kSecretForgotten)) return true;
                if (!renew(*trust, trust->mutable_sealed_ca_key())) return false;
                txn.put(row, *trust);
                return true;
            }
        }
    }

    const std::uint32_t secret_;
    std::map<std::string, const std::string*> renewed_;  // by old ciphertext
    std::uint64_t count_ = 0;
};

// Continues after `rotation.resealed_to`. Returns true when all rows are done.
Result<bool> reseal(Txn& txn, Resealing& resealing, Rotation& rotation) {
    std::size_t left = kMaxResealedRows;
    // Replicas of older releases do not read the level here, so an unreadable one must not refuse
    // the command.
    const auto level = load_level(txn);
    if (!level && level.error().code != Code::kContradiction) return std::unexpected(level.error());
    for (const std::string& all : secret_row_prefixes(level.value_or(kFirstLevel))) {
        const std::string from = std::max(all, rotation.resealed_to() + '\0');
        if (from >= after_prefix(all)) continue;
        TRY_ASSIGN(const auto rows, txn.scan(from, after_prefix(all), left));
        for (const Txn::Row& row : rows) {
            TRY_ASSIGN(const bool is_done, resealing.pass(txn, row.key));
            if (!is_done) return false;
            rotation.set_resealed_to(row.key);
        }
        left -= rows.size();
        if (left == 0) return false;
    }
    return resealing.pass(txn, system_row("trust"));
}

CommandResult begin_rotation(Txn& txn, const proto::BeginRotation& command) {
    TRY_ASSIGN(const auto under_way, load_rotation(txn));
    // A rotation of the secret may be replaced if nothing is encrypted under its secret yet, or if
    // it cannot finish because the master key is lost.
    const bool may_replace = under_way && under_way->what() == Rotation::SECRET &&
                             (!under_way->is_in_use() || command.is_lost()) &&
                             command.what() == Rotation::SECRET &&
                             command.instead_of() == under_way->other();
    if (under_way && !may_replace) {
        return refuse(Answer::ROTATION_CHANGED, "the secret or the CA is being replaced already");
    }
    Rotation rotation;
    rotation.set_what(command.what());
    if (command.what() == Rotation::SECRET) {
        return begin_secret(txn, command, std::move(rotation));
    }
    if (command.what() == Rotation::CA) return begin_ca(txn, command, std::move(rotation));
    return refuse(Answer::INVALID_REQUEST, "nobody knows what is to be replaced");
}

CommandResult advance_rotation(Txn& txn, const proto::AdvanceRotation& command) {
    TRY_ASSIGN(auto rotation, load_rotation(txn));
    const bool may_go_on = rotation && rotation->other() == command.other() &&
                           (rotation->what() == Rotation::CA || !rotation->is_in_use());
    if (!may_go_on) return refuse(Answer::ROTATION_CHANGED, "it is not at this step");
    TRY_ASSIGN(const bool are_all, are_all_members(txn, command.members()));
    if (!are_all) return refuse(Answer::INVALID_REQUEST, "not every member has done its part");
    if (rotation->is_in_use()) {  // no member needs the old CA any more
        txn.erase(system_row("rotation"));
        return Answer{};
    }
    rotation->set_is_in_use(true);
    TRY(rotation->what() == Rotation::CA ? use_next_ca(txn, *rotation)
                                         : use_next_secret(txn, *rotation));
    txn.put(system_row("rotation"), *rotation);
    return Answer{};
}

// New values are encrypted under the present secret (refuse_secret()). So once all rows are
// processed, nothing needs the old one.
CommandResult reseal_secrets(Txn& txn, const proto::ResealSecrets& command) {
    TRY_ASSIGN(auto rotation, load_rotation(txn));
    if (!rotation || rotation->what() != Rotation::SECRET || !rotation->is_in_use()) {
        return refuse(Answer::ROTATION_CHANGED, "no other secret has come into use");
    }
    const auto is_longer = [](const auto& one) { return one.sealed().size() > one.old().size(); };
    if (command.secrets_size() > kMaxResealed ||
        std::ranges::any_of(command.secrets(), is_longer)) {
        return refuse(Answer::INVALID_REQUEST, "too many secrets, or too long ones");
    }
    TRY_ASSIGN(const std::uint32_t secret, current_secret_number(txn));
    Resealing resealing(command, secret);
    TRY_ASSIGN(const bool is_over, reseal(txn, resealing, *rotation));
    rotation->set_resealed(rotation->resealed() + resealing.count());
    if (is_over) {
        txn.erase(system_row("rotation"));
    } else {
        txn.put(system_row("rotation"), *rotation);
    }
    return Answer{};
}

}  // namespace

CommandResult apply_rotation(Txn& txn, const proto::Command& command) {
    if (command.has_begin_rotation()) return begin_rotation(txn, command.begin_rotation());
    if (command.has_advance_rotation()) return advance_rotation(txn, command.advance_rotation());
    return reseal_secrets(txn, command.reseal_secrets());
}

}  // namespace hamster::meta
