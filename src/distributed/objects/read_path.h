// Opens the bodies of objects for reading. A range is mapped to blobs (extent.h) and these to
// stripes; a `StripeFetch` gets each stripe, and the bytes are then decrypted and decompressed as
// needed. The first stripe is in memory before open() returns. Others are read ahead, but only
// after a read had to wait. The blobs are pinned (pins.h) while a reader may still need their
// shards, so that no node garbage-collects them. Any event loop may call it.
#pragma once

#include <memory>
#include <vector>

#include "base/metrics.h"
#include "objects/extent.h"
#include "objects/loop_state.h"
#include "objects/peers/keep_sender.h"
#include "objects/pins.h"
#include "objects/sealed_body.h"
#include "objects/service.h"
#include "objects/stripe_fetch.h"

namespace hamster::objects {

class ReadPath {
  public:
    ReadPath(StripeFetch::Context context, KeepSender* keep_sender, LoopStates* loops,
             base::Metrics* metrics);

    // As in Service.
    runtime::Task<Result<std::unique_ptr<BodyReader>>> open(meta::View view,
                                                            std::vector<proto::Part> parts,
                                                            ByteRange range,
                                                            const crypto::Key256* clients);
    // The same for all of one blob, as it is stored: still encrypted and compressed. Slots that its
    // row says are missing are not asked for, so a caller can leave a shard out by setting its bit.
    runtime::Task<Result<std::unique_ptr<BodyReader>>> open_blob(meta::View view,
                                                                 meta::BlobEntry blob);
    // As open_blob(), but it gives the plain bytes.
    runtime::Task<Result<std::unique_ptr<BodyReader>>> open_plain(meta::View view,
                                                                  meta::BlobEntry blob);
    // Opens the stored bytes of one or more extents whose blobs have been looked up. `only` is
    // given for an encrypted read of one extent. If that is a single piece, it is decrypted at
    // once, and `only` then expects no more bytes.
    runtime::Task<Result<std::unique_ptr<BodyReader>>> open_extents(std::vector<Extent> extents,
                                                                    Decryption* only = nullptr);

    // Whether a reader of this node may still need the blob.
    [[nodiscard]] bool is_pinned(const base::BlobId& blob) const { return pins_->is_pinned(blob); }

  private:
    using Opened = Result<std::unique_ptr<BodyReader>>;
    runtime::Task<Opened> open_packed(const meta::View* view, std::vector<Extent> extents,
                                      std::uint64_t length, const crypto::Key256* clients);
    // Decrypts what is encrypted, and unpacks nothing.
    runtime::Task<Opened> open_decrypted(const meta::View* view, std::vector<Extent> extents,
                                         const crypto::Key256* clients);
    runtime::Task<Opened> open_sealed(const meta::View* view, std::vector<Extent> extents,
                                      std::uint64_t length, const crypto::Key256* clients);
    runtime::Task<Opened> open_short(StripeRead read, Decryption* only);
    runtime::Task<Opened> open_long(StripeRead first, StripeCursor rest);

    const StripeFetch::Context context_;
    const LocalNode* node_;
    BodyMemory* memory_;
    KeepSender* keep_sender_;
    LoopStates* loops_;
    base::Counter& frames_read_;
    const std::shared_ptr<PinTable> pins_ = std::make_shared<PinTable>();
};

}  // namespace hamster::objects
