// The interface through which a handler learns how much more the cluster can store.
#pragma once

#include <cstdint>
#include <optional>

#include "runtime/world.h"

namespace hamster::s3 {

class FreeSpace {
  public:
    virtual ~FreeSpace() = default;
    // Estimates how many more bytes of large objects fit, after parity and reserves. The estimate
    // may be some seconds old. Returns nullopt if there is none. Any loop may call it.
    virtual runtime::Task<std::optional<std::uint64_t>> bytes_that_fit() = 0;
};

}  // namespace hamster::s3
