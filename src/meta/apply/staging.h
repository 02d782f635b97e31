// Holds the changes of applied commands until they are written to the store as one batch. Reads see
// these changes. A row that every command changes (the applied index, a counter) is written only
// once for each batch. Private to apply and the replica; one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "kv/store.h"
#include "meta/schema/level.h"

namespace hamster::meta {

class BlobCensus;

// Ordered, so that equal commands give equal batches. nullopt: erased.
using Changes = std::map<std::string, std::optional<std::string>, std::less<>>;

// Puts and erases in row order.
void add_to(kv::Batch& batch, const Changes& changes);

class Staging {
  public:
    // `level`: the highest that the replica knows. `census` hears of the changes of live blobs; may
    // be null.
    explicit Staging(kv::Store& store, std::uint32_t level = kLevel, BlobCensus* census = nullptr)
        : store_(store), level_(level), census_(census) {}
    Staging(const Staging&) = delete;
    Staging& operator=(const Staging&) = delete;

    [[nodiscard]] Result<std::optional<std::string>> get(const std::string& row) const;
    // Takes the changes of one whole command, so that whatever is written ends between two.
    void take(Changes changes);
    // Writes what was taken. After it the store alone holds everything: what scans it, or erases
    // ranges of it, comes after this.
    Result<void> write();
    [[nodiscard]] kv::Store& store() { return store_; }
    [[nodiscard]] std::uint32_t level() const { return level_; }
    [[nodiscard]] BlobCensus* census() const { return census_; }
    // write() when enough waits that its memory counts; a no-op before.
    Result<void> write_if_large();

  private:
    kv::Store& store_;
    const std::uint32_t level_;
    BlobCensus* census_;
    Changes changes_;
    std::size_t bytes_ = 0;  // taken since the last write
};

}  // namespace hamster::meta
