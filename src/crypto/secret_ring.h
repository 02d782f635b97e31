// The cluster secret, under which the secrets in the metadata are sealed, and others that the
// cluster has had or will have: while it is replaced, two of them are in use (docs/adr/0026). Any
// thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "crypto/key.h"
#include "crypto/random.h"

namespace hamster::crypto {

using base::Bytes;

inline constexpr std::size_t kSecretMarkBytes = 16;
// Tells secrets apart, and says nothing else about them: it may lie in the metadata.
std::string mark_of(const Key256& secret);

class SecretRing {
  public:
    explicit SecretRing(const Key256& present);

    struct Sealed {
        std::string bytes;
        std::uint32_t secret = 0;  // ClusterSecret.number of the one that sealed it
    };
    // Under the present one.
    [[nodiscard]] Sealed seal(KeySource* nonces, Bytes plaintext, Bytes context) const;
    // Under whichever. kCorrupt: under none of them, or kUnavailable while the ring is locked. Else
    // as crypto::open().
    [[nodiscard]] Result<std::string> open(Bytes sealed, Bytes context) const;

    [[nodiscard]] Key256 present() const;
    // All of them, the present one first.
    [[nodiscard]] std::vector<Key256> all() const;
    // nullopt: it is not here.
    [[nodiscard]] std::optional<Key256> find(std::string_view mark) const;
    void add(const Key256& secret);
    // From here on the one with this mark is the present one. False: it is not here.
    [[nodiscard]] bool use(std::string_view mark, std::uint32_t number);

    // Until use() succeeds, the ring lacks the secret in use. What it seals then has a number that
    // the metadata refuses. `why` completes "this node cannot open ".
    void lock(std::string why);
    // Empty: it is not locked.
    [[nodiscard]] std::string why_locked() const;

  private:
    struct Kept {
        std::string mark;
        Key256 secret;
    };
    struct Keys {
        std::vector<Kept> kept;  // the present one first
        std::uint32_t number = 0;
        std::string why_locked{};
    };
    [[nodiscard]] std::shared_ptr<const Keys> keys() const;

    mutable std::mutex mutex_;  // held for a moment
    std::shared_ptr<const Keys> keys_;
};

}  // namespace hamster::crypto
