// A test helper that imitates a hung device on a real drive. For as long as it lives, it blocks all
// of the drive's threads for reads and small calls.
#pragma once

#include <future>

#include "runtime/real/drives/drives.h"

namespace hamster::runtime::real {

class StuckDrive {
  public:
    explicit StuckDrive(const Drive& drive) {
        constexpr int kMoreThanThreads = 32;
        const std::shared_future<void> over = end_.get_future().share();
        const auto stick = [over] {
            over.wait();
            return true;
        };
        const auto stick_all = [&] {
            for (int i = 0; i < kMoreThanThreads; ++i) {
                (void)calls_of(&drive)->call(stick, Micros(0));
                calls_of(&drive)->post(stick);
                calls_of(&drive)->post(stick, {.is_long_read = true});
            }
        };
        stick_all();
        bool& is_low = has_low_priority();  // such callers have threads of their own
        is_low = !is_low;
        stick_all();
        is_low = !is_low;
    }

  private:
    std::promise<void> end_;
};

}  // namespace hamster::runtime::real
