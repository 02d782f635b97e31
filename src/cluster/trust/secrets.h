// The cluster secret of this node: the ring that everybody uses, and its files in the data
// directory (docs/formats/secrets.md):
//
//   cluster.secret         the present one; while it is replaced maybe the one before
//   cluster.secret.other   while it is replaced: the other one of the two
//   cluster.secret.past    all that this node had before, sealed under one of these: metadata of an
//                          earlier time, from a backup or a checkpoint, still opens
//
// Each change of a file leaves, wherever a crash interrupts it, every secret readable. Control
// loop.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "crypto/random.h"
#include "crypto/secret_ring.h"
#include "runtime/world.h"

namespace hamster::cluster {

inline constexpr std::string_view kSecretFile = "cluster.secret";
inline constexpr std::string_view kOtherSecretFile = "cluster.secret.other";
inline constexpr std::string_view kPastSecretsFile = "cluster.secret.past";

class Secrets {
  public:
    // The first one is `present` until the metadata says more. Errors are those of cluster.secret.
    static runtime::Task<Result<std::unique_ptr<Secrets>>> load(runtime::Disk* disk,
                                                                crypto::KeySource* keys);
    // Of a node that joins, before load(). `other`: while the secret is replaced.
    static runtime::Task<Result<void>> store(runtime::Disk* disk, crypto::Key256 present,
                                             std::optional<crypto::Key256> other);

    // Lives as long as this.
    [[nodiscard]] crypto::SecretRing* ring() { return &ring_; }
    // The files hold one secret, and it is the ring's present one. Not so during a rotation, and
    // after a start while the log of one is applied again.
    [[nodiscard]] bool is_settled() const { return !other_ && first_ == ring_.present(); }
    // Whether the files hold exactly these, by their marks. `other` may be empty: there is none.
    [[nodiscard]] bool are_kept(std::string_view present, std::string_view other) const;
    // From here on they do; both are in the ring. What they held goes to the past ones.
    runtime::Task<Result<void>> keep(std::string present, std::string other);

  private:
    Secrets(runtime::Disk* disk, crypto::KeySource* keys, const crypto::Key256& first)
        : disk_(disk), keys_(keys), first_(first), ring_(first) {}

    runtime::Task<void> load_others();
    runtime::Task<void> load_past();
    runtime::Task<Result<void>> save_unread_past();
    runtime::Task<Result<void>> set_other(crypto::Key256 secret);
    runtime::Task<Result<void>> drop_other();
    runtime::Task<Result<void>> promote_other();
    // `secret` joins the past ones, which are sealed under `under` from here on.
    runtime::Task<Result<void>> remember(crypto::Key256 secret, crypto::Key256 under);

    runtime::Disk* disk_;
    crypto::KeySource* keys_;
    crypto::Key256 first_;                 // in cluster.secret
    std::optional<crypto::Key256> other_;  // in cluster.secret.other
    std::vector<crypto::Key256> past_;     // the oldest first
    bool has_read_past_ = false;           // or there were none
    crypto::SecretRing ring_;
};

}  // namespace hamster::cluster
