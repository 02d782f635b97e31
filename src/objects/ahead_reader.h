// A BodyReader that reads the next buffers of another one in the background, while its caller still
// sends the last one. The buffers come in order, and only a few are held.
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
