// Reads a body while its reader is still busy with the buffer before.
#pragma once

#include <cstddef>
#include <memory>

#include "objects/budget.h"
#include "objects/service.h"
#include "runtime/sync.h"

namespace hamster::objects {

// Buffers that are ready or being made, beside the one that the reader has.
inline constexpr std::size_t kBuffersAhead = 2;

// Asks `body` in a task of `gate`, which belongs to the caller's loop. The reader can be destroyed
// at any time; `body` and `lease` go when the read that is under way has ended.
std::unique_ptr<BodyReader> ahead_reader(std::unique_ptr<BodyReader> body, runtime::Gate* gate,
                                         Lease lease);

}  // namespace hamster::objects
