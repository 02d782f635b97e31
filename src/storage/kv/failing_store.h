// A placeholder for a key-value store that cannot be used. Every read and write fails with the
// error that it was created with, and it reports itself as damaged. Unlike an empty store, it never
// lets a caller mistake lost rows for rows that never existed.
#pragma once

#include <memory>

#include "kv/store.h"

namespace hamster::kv {

std::unique_ptr<Store> failing_store(Error why);

// A batch that discards all writes.
class NullBatch final : public Batch {
  public:
    void put(std::string_view /*key*/, std::string_view /*value*/) override {}
    void erase(std::string_view /*key*/) override {}
    void erase_range(std::string_view /*from*/, std::string_view /*to*/) override {}
    void clear() override {}
    [[nodiscard]] std::size_t bytes() const override { return 0; }
};

}  // namespace hamster::kv
