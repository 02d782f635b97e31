// What stands in for a store that cannot be used: every read and write answers the same error. So
// nobody takes rows that are lost for rows that never were.
#pragma once

#include <memory>

#include "kv/store.h"

namespace hamster::kv {

std::unique_ptr<Store> absent_store(Error why);

// Drops all that it is given.
class AbsentBatch final : public Batch {
  public:
    void put(std::string_view /*key*/, std::string_view /*value*/) override {}
    void erase(std::string_view /*key*/) override {}
    void erase_range(std::string_view /*from*/, std::string_view /*to*/) override {}
    void clear() override {}
    [[nodiscard]] std::size_t bytes() const override { return 0; }
};

}  // namespace hamster::kv
