// Makes users and their key pairs. A secret key is sealed under the cluster secret before it
// reaches the metadata, and is shown only once, to its creator. Control loop.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/key_uses.h"
#include "base/ids.h"
#include "base/result.h"
#include "crypto/key.h"
#include "crypto/random.h"
#include "crypto/secret_ring.h"
#include "iam/fault.h"
#include "iam/keys.h"
#include "meta/group.h"
#include "proto/records.pb.h"
#include "runtime/world.h"
#include "s3/front/request.h"

namespace hamster::admin {

using iam::KeyPair;

// Of a key that may do less than its user, or has a name.
struct KeyLimits {
    std::string policy = {};       // empty: none
    std::uint64_t expires_ms = 0;  // 0: never
    std::string name = {};
};

// `expires` is a date as people write it. kInvalid.
Result<KeyLimits> limits_of(const std::optional<std::string>& expires,
                            const std::optional<std::string>& policy);

// Who asks for a user or a key, as for iam::change(). Empty: the node itself. All outlive the
// task.
struct Giver {
    const s3::Identity* caller = nullptr;
    runtime::BlockingPool* pool = nullptr;
    meta::Group* through = nullptr;  // as Call::changes()
};

// kInvalid, saying which names are possible.
Result<void> check_user_name(std::string_view name);
// It does not say whose it is.
iam::Fault key_id_taken();
// The case of the name counts. NoSuchEntity.
iam::Outcome<proto::User> user_named(const meta::View& view, std::string_view name);

class Identities {
  public:
    // The pointers outlive it.
    Identities(meta::Group* metadata, crypto::KeySource* keys, const crypto::SecretRing* secrets)
        : metadata_(metadata), maker_{keys, secrets}, uses_(metadata) {}

    // Without `chosen` the pair is random. ops/chosen_pairs.h checks a chosen one first.
    runtime::Task<Result<KeyPair>> create_user(std::string name, Giver giver = {},
                                               std::optional<KeyPair> chosen = {});
    runtime::Task<Result<KeyPair>> create_key(std::string name, KeyLimits limits = {},
                                              Giver giver = {}, std::optional<KeyPair> chosen = {});
    runtime::Task<Result<void>> revoke_key(std::string access_key_id, Giver giver = {});

    // Opens the sealed secret of a credential. Any thread.
    [[nodiscard]] Result<std::string> secret_of(const proto::Credential& credential) const;
    // Grows with every change: what was looked up under an older one must be looked up again.
    // Any thread.
    [[nodiscard]] const std::atomic<std::uint64_t>& generation() const { return generation_; }
    [[nodiscard]] const iam::KeyMaker& key_maker() const { return maker_; }
    [[nodiscard]] KeyUses& uses() const { return uses_; }
    // Users or keys were changed by whichever node.
    void note_change() { generation_.fetch_add(1); }

  private:
    [[nodiscard]] meta::Group* group_of(const Giver& giver) const {
        return meta::either(giver.through, metadata_);
    }
    runtime::Task<Result<void>> propose(proto::Command command, Giver giver);
    // What holds something sealed: meta/replica/sealed_proposal.h.
    runtime::Task<Result<void>> propose_sealed(std::function<proto::Command()> make, Giver giver);
    runtime::Task<Result<KeyPair>> create_key_for(proto::User user, KeyLimits limits, Giver giver,
                                                  std::optional<KeyPair> chosen);
    // A PutUser or PutCredential that holds only if the giver has every admin action that it gives,
    // and if the name or the id is free.
    runtime::Task<Result<void>> propose_checked(std::function<proto::Command()> make, Giver giver);

    meta::Group* metadata_;
    iam::KeyMaker maker_;
    mutable KeyUses uses_;
    std::atomic<std::uint64_t> generation_{1};
};

}  // namespace hamster::admin
