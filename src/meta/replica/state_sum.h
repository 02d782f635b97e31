// The sum of the hashes of all rows. Replicas with the same sum after the same entry hold the same
// rows (docs/adr/0019). A command updates the sum from the rows that it changes, without a scan.
// Rows that may differ between releases are left out: remembered answers, and the replica's own
// progress.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "kv/store.h"
#include "proto/records.pb.h"

namespace hamster::meta {

bool is_counted(std::string_view row);
std::uint64_t sum_of_row(std::string_view row, std::string_view value);
// Reads everything. kUnavailable when `is_over` becomes true meanwhile.
Result<std::uint64_t> sum_of_rows(const kv::Snapshot& rows, const std::atomic<bool>& is_over);

// Nothing is missing from the sum: no older release, which does not keep it, has applied anything
// without it, and the rows from before have been counted.
bool is_summed(const proto::Applied& state);

// What a replica had at its last entries, to compare it with others that were there earlier.
class SumHistory {
  public:
    void note(base::LogIndex index, std::uint64_t sum);
    [[nodiscard]] std::optional<std::uint64_t> after(base::LogIndex index) const;
    void clear() { sums_.clear(); }

  private:
    static constexpr std::size_t kKept = 16'384;
    std::deque<std::uint64_t> sums_;  // of entries without gaps
    base::LogIndex last_;
};

}  // namespace hamster::meta
