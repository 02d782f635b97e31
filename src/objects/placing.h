// The rules for where a new blob goes. A blob's id decides its partition, and so its nodes. Ids are
// random, so the writer draws ids until the nodes of one are up and none of them is leaving
// (docs/adr/0015). Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "erasure/codec.h"
#include "objects/layout_table.h"

namespace hamster::objects {

// So many ids are drawn in each geometry; then all partitions are looked at, for copies.
inline constexpr int kDraws = 64;

struct Target {
    base::BlobId blob;
    erasure::Profile profile;
    std::uint64_t layout_version = 0;
    std::vector<base::NodeId> nodes;  // slot i
    std::uint64_t missing = 0;        // bit i: its node is down, the slot is left out
    bool keeps_hash = false;          // all members know what the hash of a body is
    bool operator==(const Target&) const = default;
    [[nodiscard]] bool has(std::size_t slot) const { return (missing >> slot & 1U) == 0; }
    [[nodiscard]] std::uint32_t present() const;
};

struct Chooser {
    std::function<base::BlobId()> draw;
    std::function<bool(base::NodeId)> is_up;
};

// `is_small`: copies, 1+m. Otherwise the layout's profile; copies where too few nodes are up for
// that. Nullopt: too few are up even for them.
std::optional<Target> choose(const LayoutTable& table, bool is_small, const Chooser& chooser);

// A place on nodes that are all up, with the layout's parity: so the blob survives as many failures
// as any other. If the layout's profile finds none and `may_narrow`, one with fewer data shards is
// tried, down to copies. Nullopt: the draws found none.
std::optional<Target> choose_whole(const LayoutTable& table, bool is_small, bool may_narrow,
                                   const Chooser& chooser);

// Whether choose() finds a place while only the nodes for which `is_up` is true are there.
bool has_place(const LayoutTable& table, const std::function<bool(base::NodeId)>& is_up);

}  // namespace hamster::objects
