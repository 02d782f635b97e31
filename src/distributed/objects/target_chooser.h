// Chooses the id and the disks of a new blob, for the write path. It applies the rules of placing.h
// to the cached layout and to what `PeerHealth` knows about the disks, so that an upload that
// cannot succeed is refused before its body is read. Any event loop may call it; the pointers must
// outlive it.
//
// A blob is the stored bytes of one object or part, and the layout is the map of shard positions to
// disks.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "objects/layout_table.h"
#include "objects/local_node.h"
#include "objects/peers/peer_health.h"
#include "objects/placing.h"

namespace hamster::objects {

// Whether a body may get fewer data shards than the layout says, to keep it off a dying disk.
enum class Width : std::uint8_t { kMayNarrow, kOfLayout };

class TargetChooser {
  public:
    TargetChooser(const LocalNode* node, LayoutSource* layout, const PeerHealth* health);

    // `size` is that of the body, or kUnknownSize. Fails with kNoSpace if too many disks are full,
    // and with kUnavailable if too few are up.
    runtime::Task<Result<Target>> choose_target(std::uint64_t size,
                                                Width width = Width::kMayNarrow);

  private:
    Result<Target> choose_from(const LayoutTable& table, std::uint64_t size, Width width);
    base::BlobId mint_blob_id();

    const LocalNode* node_;
    LayoutSource* layout_;
    const PeerHealth* health_;
    // Blob ids are a hash of a random seed and a counter: unique without a generator that several
    // loops would have to share.
    std::array<std::byte, 32> seed_{};
    std::atomic<std::uint64_t> minted_{0};
};

}  // namespace hamster::objects
