// Limits how often something happens, typically a log message about a failure that recurs in every
// round of a background job. It allows the first occurrence and then one per interval. The caller
// supplies the time. It is not thread-safe.
#pragma once

#include <chrono>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::reconcile {

class OncePerInterval {
  public:
    static constexpr runtime::Micros kEvery = std::chrono::minutes(10);

    // True the first time, and then once in `every`.
    bool is_due(runtime::Time now, runtime::Micros every = kEvery) {
        if (now - last_ < every) return false;
        last_ = now;
        return true;
    }

  private:
    runtime::Time last_{INT64_MIN / 2};
};

}  // namespace hamster::reconcile
