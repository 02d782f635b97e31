// Unpacks a body on its way out. All its parts come through one reader of stored bytes, which pins
// them, reads ahead and decrypts.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "base/metrics.h"
#include "objects/budget.h"
#include "objects/compression/frames.h"
#include "objects/extent.h"
#include "objects/service.h"

namespace hamster::objects {

// What is to be given out of one extent.
struct Unpacking {
    std::optional<Unpacker> frames;  // nullopt: it is not compressed
    std::uint64_t left = 0;          // plain bytes
    base::BlobId blob;
};
Result<Unpacking> unpacking_of(const Extent& plain);
// Adds what must be read for it now, in bytes that are decrypted but not unpacked.
void add_framed_extents(const Extent& plain, const Unpacking& unpacking, std::vector<Extent>* out);
// For one that must_look_up(). `stored` has its extents.
runtime::Task<Result<void>> look_up_frames(BodyReader* stored, Unpacking* unpacking);

// `stored` has the extents of all of them. The first bytes are verified when it returns.
runtime::Task<Result<std::unique_ptr<BodyReader>>> unpacking_reader(
    std::unique_ptr<BodyReader> stored, std::vector<Unpacking> unpackings, Lease lease,
    runtime::BlockingPool* pool, base::Counter* frames_read);

}  // namespace hamster::objects
