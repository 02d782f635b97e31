// Gathers the layout's rows from one view of the metadata, for the layout policy and for `hamster
// status`. It takes milliseconds, and reencode_left() longer: any thread, but not a control loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/layout/layout_policy.h"
#include "cluster/membership/voter_policy.h"
#include "meta/counts/blob_census.h"
#include "meta/schema/disks.h"
#include "meta/view/view.h"
#include "placement/tolerance.h"

namespace hamster::cluster {

// Where slots are. Without a layout: one slot of each partition, on the founder.
struct LayoutPlaces {
    std::uint64_t version = 0;  // of the layout
    placement::Table table;
    std::map<DiskId, std::uint32_t> held;  // slots of the table, by disk
    std::map<DiskId, std::uint32_t> owed;  // moved slots whose shards lie there until fetched
    std::uint32_t moving = 0;              // slots that have such sources
};

struct LayoutRows {
    proto::Layout layout;
    std::shared_ptr<const LayoutPlaces> places;
    std::vector<proto::Node> nodes;         // the members
    std::map<NodeId, std::uint64_t> blobs;  // of members: that lie nowhere else; 0 is left out
    std::vector<meta::GeometryEntry> geometries;  // of blobs, live and garbage
    std::vector<meta::GeometryEntry> live;        // of live ones; where people ask
    bool is_degraded = false;                     // a live blob lacks a shard
    NodeId founder;
    meta::DiskMap disks;

    [[nodiscard]] Profile profile() const { return {layout.k(), layout.m()}; }
    [[nodiscard]] const proto::Node* find(const NodeId& node) const;
    // No shard is on the node, as far as the metadata knows.
    [[nodiscard]] bool is_empty(const NodeId& node) const;
    // That the node has, or that are to be fetched from it.
    [[nodiscard]] std::uint32_t slots_on(const NodeId& node) const;
    // kNotFound.
    [[nodiscard]] Result<meta::DiskMap::Entry> disk(const DiskId& id) const;
    [[nodiscard]] std::uint32_t slots_on_disk(const DiskId& id) const;
    [[nodiscard]] std::uint64_t blobs_on_disk(const DiskId& id) const;
    [[nodiscard]] bool lists_disks() const;
    // Disks that are not leaving.
    [[nodiscard]] std::size_t staying() const;
    // It is not leaving, nor is another member about to take its place.
    [[nodiscard]] bool is_lasting(const proto::Node& node) const;
    [[nodiscard]] std::size_t lasting() const;
    // Those of such members that are to have places. A dead one counts until it is rebuilt.
    [[nodiscard]] std::vector<placement::Node> lasting_disks() const;
    // What the layout would choose for these disks, at least one.
    [[nodiscard]] Profile automatic_profile(std::span<const placement::Node> some) const;
    // Slots of the widest blob, live or garbage.
    [[nodiscard]] std::uint32_t widest() const;
};

// `before`: as read earlier from this replica, taken over when nothing has changed; may be null.
// kCorrupt.
Result<LayoutRows> read_layout(const meta::View& view,
                               const std::shared_ptr<const LayoutPlaces>& before);

// `all` without the garbage. Walks that, if geometries of another profile than `now` are among
// them.
Result<std::vector<meta::GeometryEntry>> live_geometries(const meta::View& view,
                                                         std::vector<meta::GeometryEntry> all,
                                                         Profile now);

// The same from the counts of a census. Reads no row.
std::vector<meta::GeometryEntry> counted_geometries(const meta::BlobCounts& counts);

// Live blobs that a re-encoding is for.
struct ReencodeLeft {
    std::uint64_t blobs = 0;
    std::uint64_t bytes = 0;
    bool operator==(const ReencodeLeft&) const = default;
};
// Walks all blobs: a second or two for a million.
Result<ReencodeLeft> reencode_left(const meta::View& view, const proto::Reencode& wanted);
// The same from the counts of a census. Reads no row.
ReencodeLeft reencode_left(const meta::BlobCounts& counts, const proto::Reencode& wanted);

// Whether blobs with fewer parity shards than these are among them.
bool lacks_parity(const std::vector<meta::GeometryEntry>& geometries, std::uint32_t least);
// The parity shards that old blobs get without being asked: one, if new ones get some. On one
// machine with several disks as many as new ones, if there is room and nobody has chosen a profile.
std::uint32_t least_parity(const LayoutRows& rows);

struct StoredBytes {
    std::uint64_t bodies = 0;
    std::uint64_t shards = 0;
};
StoredBytes stored_bytes(const std::vector<meta::GeometryEntry>& geometries);

// All disks of these members. Those that are leaving or dead may not hold.
std::vector<placement::Node> placement_disks(std::span<const proto::Node> members);

// Of those that have blobs.
std::vector<Profile> profiles_of(const std::vector<meta::GeometryEntry>& geometries);

// What its row says of a node.
LayoutNode layout_node(const proto::Node& node);

// `seen`: what the leader sees of the nodes. kCorrupt: the rows contradict each other.
Result<LayoutFacts> layout_facts(const LayoutRows& rows, const Facts& seen, bool is_reencoded);

// What new blobs bear while only the disks of `up` are there.
placement::Tolerance tolerance_of(const LayoutRows& rows, const std::set<DiskId>& up);
// The same in devices.
std::uint32_t tolerated_devices(const LayoutRows& rows, const std::set<DiskId>& up);

// The notes of crowding.h. `rows.live` must be filled.
std::vector<std::string> crowding_notes(const LayoutRows& rows);

}  // namespace hamster::cluster
