// What the admin endpoints ask of the node they speak for.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/identities.h"
#include "base/metrics.h"
#include "base/result.h"
#include "cluster/cluster.h"
#include "keys/key_ring.h"
#include "meta/group.h"
#include "runtime/world.h"

namespace hamster::reconcile {
class Reconciler;
}  // namespace hamster::reconcile

namespace hamster::admin {

enum class State : std::uint8_t { kStarting, kServing, kDraining };
std::string_view to_string(State state);

// The node at a glance.
struct Report {
    std::string cluster_id;
    std::string node_id;
    std::string name;
    std::string version;
    std::uint32_t level = 0;  // of the cluster, as this node has it
    State state = State::kStarting;
    std::string not_ready;  // why clients get no answers here; empty: they do
    std::uint64_t uptime_s = 0;
    std::uint64_t buckets = 0;
    std::uint64_t objects = 0;
    std::uint64_t object_bytes = 0;
    std::uint64_t stored_bytes = 0;  // live in the shard store
    std::uint64_t disk_bytes = 0;    // allocated by its segments
    std::uint64_t disk_free_bytes = 0;
    std::uint64_t disk_total_bytes = 0;
    bool full = false;
    std::uint64_t garbage_blobs = 0;  // by the collector's last full walk
    std::uint64_t garbage_bytes = 0;
    std::uint64_t corrupt_slices = 0;
    std::uint64_t scrub_passes = 0;  // since start
    std::uint32_t scrub_percent = 0;
    std::uint64_t scrub_damaged = 0;   // shards found so since start
    std::uint64_t damaged_shards = 0;  // now, which repair has not looked at yet
    std::uint64_t beyond_repair = 0;   // now
    // Changes that were refused because rows of the metadata do not fit each other.
    std::uint64_t contradictions = 0;
    std::uint64_t contradiction_ms = 0;    // cluster time of the last one
    std::string contradiction;             // what it met
    bool is_contradiction_recent = false;  // an alarm
    // Cluster time of the older metadata that this node went on with: shards that it does not know
    // are kept. nullopt: it did not, or they need not be kept any more.
    std::optional<std::uint64_t> rescued_to_ms;
    bool encrypts_all = false;              // no new object is stored unencrypted
    std::uint64_t time_ms = 0;              // by the clocks of the cluster
    std::uint64_t lock_seconds_behind = 0;  // time that passed by the clocks, and not for locks
    std::uint64_t held_buckets = 0;         // meta/schema/held_buckets.h
    std::vector<std::string> held_names;    // of the first ones
    proto::BackupState backup;
    std::uint64_t certificate_ends_ms = 0;  // of the node, towards other nodes
    bool is_rotating = false;               // the cluster secret or the CA is being replaced
    std::string s3_address;
    std::string admin_address;
};

// A copy of the metadata.
struct BackupReport {
    std::string file;         // in the data directory; empty: it is being written
    std::uint64_t index = 0;  // of the last log entry in it
    std::uint64_t stamp_ms = 0;
};

// Control loop.
class Backend {
  public:
    virtual ~Backend() = default;
    [[nodiscard]] virtual State state() const = 0;
    virtual runtime::Task<Result<Report>> report() = 0;
    // Whether clients get answers here, and why not. This and the next two answer at once.
    [[nodiscard]] virtual Result<void> check_ready() = 0;
    // An error: only a restart ends it, or a new disk. A full disk is none.
    [[nodiscard]] virtual Result<void> check_health() = 0;
    [[nodiscard]] virtual bool is_full() const = 0;
    // Begins to read everything here; answers what Report::scrub_passes will be at its end. Not
    // while starting.
    virtual std::uint64_t scrub_now() = 0;
    // Begins to write a copy of the metadata; kConflict. And how far it is, or why there is none.
    // Not while starting.
    virtual Result<void> begin_backup() = 0;
    virtual Result<BackupReport> look_at_backup() = 0;
    virtual Identities& identities() = 0;
    virtual cluster::Cluster& cluster() = 0;          // not while starting
    virtual meta::Group& metadata() = 0;              // the same
    virtual reconcile::Reconciler& reconciler() = 0;  // the same
    virtual keys::KeyRing& key_ring() = 0;            // the same
    virtual base::Metrics& metrics() = 0;
    // For what reads many rows: the control loop also commits every write.
    virtual runtime::BlockingPool& pool() = 0;
};

}  // namespace hamster::admin
