// Holds the changes of applied commands until they are written to the store as one batch. Reads see
// these changes. A row that every command needs (the level, the applied index, a counter) is read
// and written only once for each batch. So nobody else may write to the store between the first
// read and write(). Private to apply and the replica; one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "kv/store.h"
#include "meta/schema/level.h"

namespace hamster::meta {

class BlobCensus;

// nullopt: there is no such row.
using RowValue = std::optional<std::string>;
// Ordered, so that equal commands give equal batches.
using Changes = std::map<std::string, RowValue, std::less<>>;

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

    // Never null. Valid until take(), write() or snapshot().
    [[nodiscard]] Result<const RowValue*> find(const std::string& row) const;
    // Takes the changes of one whole command, so that whatever is written ends between two.
    void take(Changes changes);
    // Writes what was taken, and forgets what was read. After it the store alone holds everything.
    Result<void> write();
    // All rows, for a scan. It writes what was taken, too.
    Result<std::shared_ptr<const kv::Snapshot>> snapshot();
    [[nodiscard]] kv::Store& store() { return store_; }
    [[nodiscard]] std::uint32_t level() const { return level_; }
    [[nodiscard]] BlobCensus* census() const { return census_; }
    // write() when enough waits that its memory counts; a no-op before.
    Result<void> write_if_large();

  private:
    Result<void> write_changes();

    kv::Store& store_;
    const std::uint32_t level_;
    BlobCensus* census_;
    Changes changes_;
    mutable Changes stored_;         // as the store has them
    mutable std::size_t bytes_ = 0;  // taken and read since write()
};

}  // namespace hamster::meta
