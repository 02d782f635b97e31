// A `KeySource` for tests that compare against golden bytes. It yields the predictable sequence 40
// 41 42 ..., in which each byte is the previous one plus one.
#pragma once

#include "crypto/random.h"

namespace hamster::crypto {

class CountingKeySource final : public KeySource {
  public:
    explicit CountingKeySource(unsigned first = 0x40) : next_(first) {}
    void fill(MutableBytes out) override {
        for (std::byte& b : out) b = static_cast<std::byte>(next_++);
    }

  private:
    unsigned next_;
};

}  // namespace hamster::crypto
