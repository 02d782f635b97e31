// The source of cryptographically secure random bytes for keys, nonces and secrets. Product code
// takes a `KeySource` as a parameter, so that a simulated node can use a seeded one and be
// reproducible. Only the code that assembles a node chooses the implementation.
#pragma once

#include "base/bytes.h"
#include "crypto/key.h"
#include "runtime/world.h"

namespace hamster::crypto {

using base::MutableBytes;

// Reads from the operating system's generator, so the process holds no state that a cloned VM would
// repeat. Aborts if no entropy is available, because no caller could do better. Thread-safe.
void random_bytes(MutableBytes out);

class KeySource {
  public:
    virtual ~KeySource() = default;
    virtual void fill(MutableBytes out) = 0;
    Key256 key();
};

// Draws from random_bytes(). Thread-safe.
class OsKeySource final : public KeySource {
  public:
    void fill(MutableBytes out) override { random_bytes(out); }
};

// Yields keys that anybody with the seed can compute: for simulations and tests only. `random` must
// outlive it. Not thread-safe.
class PredictableKeySource final : public KeySource {
  public:
    explicit PredictableKeySource(runtime::Random* random) : random_(random) {}
    void fill(MutableBytes out) override { random_->fill(out); }

  private:
    runtime::Random* random_;
};

}  // namespace hamster::crypto
