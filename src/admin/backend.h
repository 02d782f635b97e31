// The parts of a node that admin operations, metrics and health checks work with. The node owns
// them all, and fills this in while it starts. Control loop.
//
// The admin address answers early. Until has_started(), it may use only `state`, `control`,
// `metrics` and `status_gauges`. All other fields are set at once, before the node talks to its
// cluster or opens the control socket.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "admin/alarms/health_checks.h"
#include "admin/alarms/key_alarms.h"
#include "admin/alarms/key_watch.h"
#include "admin/identities.h"
#include "admin/metadata_backup.h"
#include "admin/root_pairs.h"
#include "admin/usage_survey.h"
#include "base/ids.h"
#include "base/metrics.h"
#include "cluster/cluster.h"
#include "disks/watch.h"
#include "jobs/runner.h"
#include "keys/key_ring.h"
#include "meta/replica/on_behalf.h"
#include "meta/replica/replica.h"
#include "objects/data_path.h"
#include "reconcile/reconciler.h"
#include "runtime/world.h"
#include "s3/front/node_limits.h"
#include "shards/store.h"

namespace hamster::cluster {
class Witness;
}
namespace hamster::feed {
class Readers;
}
namespace hamster::transfer {
class Jobs;
}

namespace hamster::admin {

class AlarmWatch;
class Recorder;
class StatusGauges;

enum class State : std::uint8_t { kStarting, kServing, kDraining };

inline std::string_view to_string(State state) {
    if (state == State::kStarting) return "starting";
    return state == State::kServing ? "serving" : "draining";
}

// What is settled when a node starts, and does not change while it runs.
struct NodeFacts {
    base::ClusterId cluster;
    base::NodeId node;
    std::string name;
    std::string release;
    std::string s3_address;
    std::string admin_address;
    bool allows_weak_keys = false;
    runtime::Time started;
    std::string store_damage;  // what is known to be damaged in the metadata store; may be empty
    // After a recovery: shards that the metadata does not know are not collected.
    bool keeps_unknown_shards = false;
    // Cluster time of the older metadata that this node went on with, if it did.
    std::optional<std::uint64_t> restored_to_ms;
};

struct Backend {
    State state = State::kStarting;
    std::string waits_for;  // while it starts: for which other nodes, and why; empty: for none
    NodeFacts facts;
    UsageSurvey usage;                // as node_status() has last found it
    std::size_t waiting_readers = 0;  // calls of read_events() that wait for a record
    runtime::World* control = nullptr;
    base::Metrics* metrics = nullptr;
    jobs::Runner* runner = nullptr;
    const s3::NodeLimits* limits = nullptr;
    StatusGauges* status_gauges = nullptr;
    Recorder* recorder = nullptr;
    meta::Replica* metadata = nullptr;
    cluster::Cluster* cluster = nullptr;
    const cluster::Witness* witness = nullptr;
    shards::Store* shards = nullptr;
    disks::Watch* disk_watch = nullptr;
    objects::DataPath* data_path = nullptr;
    reconcile::Reconciler* reconciler = nullptr;
    feed::Readers* feed = nullptr;
    transfer::Jobs* transfers = nullptr;
    keys::KeyRing* key_ring = nullptr;
    Identities* identities = nullptr;
    const RootPairs* root = nullptr;
    HealthChecks* checks = nullptr;
    AlarmWatch* alarms = nullptr;
    KeyAlarms* key_alarms = nullptr;
    KeyWatch* key_watch = nullptr;
    MetadataBackup* backup = nullptr;
    // The handler of an operation with kChanges gets a copy of the node's Backend that has this.
    // The copy ends with the handler.
    meta::OnBehalf* asked = nullptr;

    // For a command that is proposed later, or elsewhere.
    [[nodiscard]] proto::Caller caller() const {
        return asked != nullptr ? asked->caller() : proto::Caller();
    }
    // The operation has only asked a question back, or its command comes later.
    void waive_record() const {
        if (asked != nullptr) asked->waive_record();
    }
    // Where a handler proposes its commands: so they name who asked.
    [[nodiscard]] meta::Group* changes() const { return meta::either(asked, metadata); }
    // To follow the word "starting".
    [[nodiscard]] std::string why_starting() const {
        return state != State::kStarting || waits_for.empty() ? "" : ": " + waits_for;
    }
    // A node whose start has failed is draining, too, but may lack its parts.
    [[nodiscard]] bool has_started() const {
        return state != State::kStarting && checks != nullptr;
    }
    [[nodiscard]] std::uint64_t uptime_s() const {
        return static_cast<std::uint64_t>((control->clock.now() - facts.started).count()) /
               1'000'000;
    }
};

}  // namespace hamster::admin
