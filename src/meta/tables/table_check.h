// Tells whether table files hold all rows of a state, and no others: by the checksums of their
// blocks, and by RowCheck. If an earlier set is known to be whole, the sum follows from that one's
// and from the rows that differ (docs/adr/0100).
#pragma once

#include <optional>

#include "kv/tables.h"
#include "meta/replica/row_check.h"

namespace hamster::meta {

class TableCheck {
  public:
    // `unread`: the tables whose blocks have not been verified.
    TableCheck(kv::PlacedTables tables, std::vector<kv::TableFile> unread,
               std::optional<kv::PlacedTables> whole = std::nullopt);

    // Blocks for one table, or for some milliseconds. True: they are whole. Not again after that,
    // nor after an error: kCorrupt, kIo.
    Result<bool> step();

    [[nodiscard]] std::uint64_t rows_read() const { return rows_read_; }
    // Why all rows were read although there was an earlier set; empty: they were not.
    [[nodiscard]] const std::string& doubt() const { return doubt_; }

  private:
    Result<bool> step_by_changes();
    Result<void> add_change(std::string_view key);
    Result<bool> scan();

    kv::PlacedTables tables_;
    std::vector<kv::TableFile> unread_;
    std::optional<kv::PlacedTables> whole_;
    std::unique_ptr<kv::TableReader> rows_;
    std::unique_ptr<kv::TableReader> before_;
    std::unique_ptr<kv::KeyChanges> changes_;
    std::unique_ptr<kv::Iterator> it_;
    std::uint64_t sum_ = 0;
    RowCheck check_;
    std::uint64_t rows_read_ = 0;
    std::string doubt_;
};

}  // namespace hamster::meta
