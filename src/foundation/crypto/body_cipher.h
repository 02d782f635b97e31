// Encrypts and decrypts object data for server-side encryption. A body (the bytes of an object or
// part) is split into pieces of 64 KiB. Each is encrypted ("sealed") with AES-256-GCM and followed
// by its authentication tag.
//
// The nonce is the number of the piece. That is safe only because every body has a key of its own,
// so never use a key for two bodies. The format is described in docs/formats/encryption.md. Not
// thread-safe.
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

// Convert between the plaintext length and the encrypted length of a body. opened_length() returns
// 0 for a length that no encrypted body can have.
std::uint64_t sealed_length(std::uint64_t size);
std::uint64_t opened_length(std::uint64_t sealed_size);

class BodyCipher {
  public:
    explicit BodyCipher(const Key256& key) : gcm_(key) {}

    // To encrypt a piece, call begin_piece(), then seal() for its bytes as they arrive, then
    // end_piece(). `out` is as long as `plain`; they must be the same memory, or not overlap.
    void begin_piece(std::uint64_t number);
    void seal(Bytes plain, MutableBytes out) { gcm_.update(plain, out); }
    Gcm::Tag end_piece() { return gcm_.end_sealing(); }
    // Decryption has the same three steps. If end_opening() fails with kCorrupt, the data is not
    // this piece of this body, and the plaintext must not be used.
    void begin_opening(std::uint64_t number);
    void decrypt(Bytes sealed, MutableBytes plain) { gcm_.update(sealed, plain); }
    Result<void> end_opening(Bytes tag);
    // Decrypts a whole piece in place. The plaintext ends up in front of the tag.
    Result<void> open(std::uint64_t number, MutableBytes piece);
    // Returns a 16-byte tag that authenticates the body's length, so that a truncation at a piece
    // boundary is detected.
    Gcm::Tag length_tag(std::uint64_t size);

  private:
    Gcm gcm_;
};

}  // namespace hamster::crypto
