// Counts the live blobs of each partition by kind, in memory (docs/adr/0036). That is all that
// cluster/layout/durability.h needs to know about them.
//
// The rows are read once, when the replica starts or gets other rows. From then on apply tells of
// every row that it changes. Invariant: once is_complete(), counts() is what a recount of
// Replica::here() would give. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "meta/schema/layout.h"
#include "runtime/task.h"
#include "runtime/world.h"

namespace hamster::meta {

class View;

// Blobs of one partition and one kind have their shards on the same nodes.
struct BlobKind {
    std::uint32_t k = 0;
    std::uint32_t m = 0;
    std::uint64_t missing = 0;  // bit i: slot i was never written
    // Of a blob that is not placed: the node with its only shard. Zeros: the founder.
    std::optional<base::NodeId> holder{};
    auto operator<=>(const BlobKind&) const = default;
};

struct BlobCount {
    BlobKind kind;
    std::uint64_t blobs = 0;
    std::uint64_t bytes = 0;  // of their bodies, as clients know them
    bool operator==(const BlobCount&) const = default;
};

// By partition; in the order of the kinds, and none with a count of 0.
using BlobCounts = std::vector<std::vector<BlobCount>>;

// The count of this blob alone. Nullopt: its loss is accepted, so it is in no count.
std::optional<BlobCount> count_of(const proto::Blob& blob);
void add_count(const BlobCount& count, std::vector<BlobCount>* partition);
void subtract_count(const BlobCount& count, std::vector<BlobCount>* partition);

class BlobCensus {
  public:
    BlobCensus();

    // A row of the table of live blobs changes; nullopt: it is absent.
    void note_change(std::string_view row, const std::optional<std::string>& before,
                     const std::optional<std::string>& after);
    // The replica has other rows: the count begins anew.
    void reset();

    // Counts the next partitions on the pool, while apply goes on. `now` must show every change
    // that was noted, and no other. After an error, and when `go_on` says no, the count begins
    // anew. One call at a time, and only until is_complete().
    runtime::Task<Result<void>> count_more(runtime::BlockingPool* pool, View now,
                                           std::function<bool()> go_on);

    [[nodiscard]] bool is_complete() const { return counted_ == counts_.size(); }
    [[nodiscard]] std::size_t percent() const { return 100 * counted_ / counts_.size(); }
    [[nodiscard]] const BlobCounts& counts() const { return counts_; }

  private:
    // Between `counted_` and `followed_`, a blob can be subtracted before it is added. The numbers
    // wrap around then, and are right in the end.
    BlobCounts counts_;
    std::size_t counted_ = 0;   // partitions that are complete
    std::size_t followed_ = 0;  // partitions whose changes are counted
    std::uint64_t resets_ = 0;
};

}  // namespace hamster::meta
