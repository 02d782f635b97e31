// Bodies are encrypted before they are cut into shards, and decrypted after these have been put
// together: repair, moves and scrub need no key. Format: docs/formats/encryption.md.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "crypto/body_cipher.h"
#include "objects/extent.h"
#include "objects/service.h"

namespace hamster::objects {

// Encrypts a body on its way in.
class SealingSource final : public BodySource {
  public:
    // `source` outlives it.
    SealingSource(BodySource* source, const crypto::Key256& key,
                  std::optional<std::uint64_t> size_hint);
    runtime::Task<Result<std::size_t>> read(base::MutableBytes out) override;
    // Of the plaintext, so far.
    [[nodiscard]] std::uint64_t size() const { return size_; }
    // After the end.
    [[nodiscard]] std::string length_tag() const;

  private:
    // Where the next plaintext goes.
    base::MutableBytes room_for(base::MutableBytes out);
    // Encrypts what has been read, as far as it fits. Answers what is left of `out`.
    base::MutableBytes seal_into(base::MutableBytes out);

    BodySource* source_;
    std::optional<crypto::BodyCipher> cipher_;  // until the end
    crypto::Gcm::Tag length_tag_{};
    const std::size_t read_bytes_;  // of the source at a time
    base::Buffer buffer_;           // made when it is needed
    base::Bytes plain_;             // read, and not encrypted yet
    std::size_t in_piece_ = 0;      // bytes of the piece that has no tag yet
    crypto::Gcm::Tag tag_{};
    std::size_t tag_left_ = 0;  // bytes at its end that are still to be given out
    bool is_ended_ = false;
    std::uint64_t number_ = 0;
    std::uint64_t size_ = 0;
};

// What of an extent is to be given out, once its pieces are decrypted.
struct Opening {
    std::optional<crypto::Key256> key;  // nullopt: it is not encrypted
    std::uint64_t number = 0;           // of the next piece
    std::uint64_t stored = 0;           // bytes to come, tags included
    std::uint64_t skip = 0;             // of the plaintext in front
    std::uint64_t take = 0;
    std::optional<crypto::BodyCipher> cipher = {};  // of the key; made when it is needed
};
// Widens the extent of an encrypted blob to whole pieces. kCorrupt: the blob is longer or shorter
// than it was; of a single short piece, its reader says so.
Result<Opening> open_extent(Extent* extent, const proto::Blob& blob, const crypto::Key256& key);

// Decrypted in one job of the pool: enough to pay for the two changes of thread.
inline constexpr std::size_t kPiecesOnPool = 8;

// Decrypts on `pool`; without one, on the loop.
std::unique_ptr<BodyReader> opening_reader(std::unique_ptr<BodyReader> stored,
                                           std::vector<Opening> openings,
                                           runtime::BlockingPool* pool);

}  // namespace hamster::objects
