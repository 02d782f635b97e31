// Encryption of bodies: AES-256-GCM over pieces of 64 KiB, each with its tag behind it. Every body
// has a key of its own, so the number of a piece is nonce enough: it cannot come twice. Format:
// docs/formats/encryption.md. One user at a time.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/bytes.h"
#include "base/result.h"
#include "crypto/gcm.h"
#include "crypto/key.h"

namespace hamster::crypto {

using base::Bytes;
using base::MutableBytes;

inline constexpr std::size_t kPieceBytes = 64 * 1024;  // of plaintext; the last one may be shorter
inline constexpr std::size_t kPieceTagBytes = Gcm::kTagBytes;
inline constexpr std::size_t kSealedPieceBytes = kPieceBytes + kPieceTagBytes;

// How long a body of `size` bytes is when it is encrypted, and back. 0: no body has this length.
std::uint64_t sealed_length(std::uint64_t size);
std::uint64_t opened_length(std::uint64_t sealed_size);

class BodyCipher {
  public:
    explicit BodyCipher(const Key256& key) : gcm_(key) {}

    // A piece is sealed in as many steps as its bytes come. `out` is as long as `plain`; they begin
    // at the same place, or do not overlap.
    void begin_piece(std::uint64_t number);
    void seal(Bytes plain, MutableBytes out) { gcm_.update(plain, out); }
    Gcm::Tag end_piece() { return gcm_.end_sealing(); }
    // It is opened in the same way. kCorrupt: it is not this piece, and the plaintext must not be
    // used.
    void begin_opening(std::uint64_t number);
    void decrypt(Bytes sealed, MutableBytes plain) { gcm_.update(sealed, plain); }
    Result<void> end_opening(Bytes tag);
    // All three steps, in place: the plaintext is in front of the tag.
    Result<void> open(std::uint64_t number, MutableBytes piece);
    // What only a body of this length has, 16 bytes: nobody can cut one off behind a piece.
    Gcm::Tag length_tag(std::uint64_t size);

  private:
    Gcm gcm_;
};

}  // namespace hamster::crypto
