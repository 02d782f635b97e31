// The control loop decides when a drive hangs, but cannot while it waits for that drive itself.
// Then its deputy decides, on a thread of its own. A simulated drive holds no loop, and needs none.
// Control loop.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "runtime/drives.h"

namespace hamster::runtime {

class Deputy {
  public:
    // If no new orders come for `limit`, and `suspect` is stuck for as long, it is cut off. But
    // first `needed` of the `others`, and at least one, must finish a write: else the whole machine
    // may stand still. All are guarded.
    struct Orders {
        const Drive* suspect = nullptr;  // null: do nothing
        std::vector<const Drive*> others;
        std::size_t needed = 0;
        Micros limit{0};
    };

    static std::unique_ptr<Deputy> make();
    virtual ~Deputy() = default;
    // They replace the last ones, and keep no drive open.
    virtual void give(const Orders& orders) = 0;
};

}  // namespace hamster::runtime
