// Pointers to the components of a running node, from which the admin module computes status,
// metrics and alarms. The node owns all components. Most operations see only a subset of them
// (call.h). Use it only on the control loop.
//
// The admin address answers before most components exist. So the code behind it gets only an
// EarlyBackend, and asks started() for the rest. All other code gets a Backend, and runs only once
// that is complete, so it never checks a pointer for null.
#pragma once

#include <cstdint>
#include <string>

#include "admin/alarms/health_checks.h"
#include "admin/alarms/key_alarms.h"
#include "admin/alarms/master_key_unlocker.h"
#include "admin/disk_control.h"
#include "admin/identities.h"
#include "admin/metadata_backup.h"
#include "admin/node_facts.h"
#include "admin/root_key_pairs.h"
#include "admin/usage_survey.h"
#include "base/assert.h"
#include "base/ids.h"
#include "base/metrics.h"
#include "cluster/cluster.h"
#include "disks/health_monitor.h"
#include "jobs/runner.h"
#include "keys/key_ring.h"
#include "meta/replica/floor_gate.h"
#include "meta/replica/replica.h"
#include "objects/data_path.h"
#include "reconcile/reconciler.h"
#include "runtime/world.h"
#include "s3/front/node_limits.h"
#include "shards/store.h"

namespace hamster::backup {
class Restorer;
}
namespace hamster::cluster {
class RollbackDetector;
}
namespace hamster::feed {
class FeedConsumers;
}
namespace hamster::s3 {
class Trace;
}
namespace hamster::transfer {
struct Context;
}

namespace hamster::admin {

class AlarmMonitor;
class Alerter;
class HistoryControl;
class MetricsRecorder;
class StatusGauges;
struct Backend;

// What a node has before it opens its admin address. No pointer is null from then on.
struct EarlyBackend {
    EarlyBackend() = default;
    EarlyBackend(const EarlyBackend&) = delete;
    EarlyBackend& operator=(const EarlyBackend&) = delete;

    State state = State::kStarting;
    // While the node starts: which other nodes it waits for, and why. Empty if it waits for none.
    std::string waits_for;
    UsageSurvey usage;                  // the latest result of node_status()
    runtime::World* control = nullptr;  // of the control loop
    base::Metrics* metrics = nullptr;
    StatusGauges* status_gauges = nullptr;

    // Returns a suffix for the word "starting" that says what the node waits for, or "".
    [[nodiscard]] std::string why_starting() const {
        return state != State::kStarting || waits_for.empty() ? "" : ": " + waits_for;
    }
    // Returns the whole backend, or null while the node starts. The state alone is not enough: a
    // node whose start failed is draining, but may lack its components.
    [[nodiscard]] Backend* started() const {
        return state == State::kStarting ? nullptr : complete_;
    }
    [[nodiscard]] bool has_started() const { return started() != nullptr; }

  private:
    friend struct Backend;
    Backend* complete_ = nullptr;
};

// The node sets these pointers without suspending, and calls complete() before it opens the cluster
// port, the control socket or the console. A class that is given the Backend earlier may only keep
// the pointer until then.
struct Backend : EarlyBackend {
    NodeFacts facts;
    std::size_t waiting_readers = 0;  // calls of read_events() that wait for a record
    jobs::Runner* runner = nullptr;
    const s3::NodeLimits* limits = nullptr;
    s3::Trace* trace = nullptr;
    MetricsRecorder* recorder = nullptr;
    meta::Replica* metadata = nullptr;  // this node's copy of the Raft-replicated metadata
    meta::FloorGate* floor_gate = nullptr;
    cluster::Cluster* cluster = nullptr;
    const cluster::RollbackDetector* rollback_detector = nullptr;
    // Describes a recent loss of host or zone fault tolerance, or is empty. It points to the result
    // of cluster::RedundancyWatch::loss().
    const std::string* less_redundancy = nullptr;
    DiskControl* disks = nullptr;
    objects::DataPath* data_path = nullptr;
    reconcile::Reconciler* reconciler = nullptr;
    feed::FeedConsumers* feed = nullptr;
    const transfer::Context* transfers = nullptr;  // shared by imports and replication
    hamster::backup::Restorer* restorer = nullptr;
    keys::KeyRing* key_ring = nullptr;
    Identities* identities = nullptr;
    const RootKeyPairs* root = nullptr;
    HealthChecks* checks = nullptr;
    AlarmMonitor* alarms = nullptr;
    Alerter* alerter = nullptr;
    KeyAlarms* key_alarms = nullptr;
    MasterKeyUnlocker* key_unlocker = nullptr;
    MetadataBackup* backup = nullptr;
    HistoryControl* histories = nullptr;  // see ops/second_history.h

    // Asserts that no pointer is null, and lets started() hand the backend out.
    void complete() {
        HAMSTER_ASSERT(control && metrics && status_gauges);
        HAMSTER_ASSERT(runner && limits && trace && recorder && metadata && floor_gate && cluster);
        HAMSTER_ASSERT(rollback_detector && less_redundancy && disks && data_path && reconciler);
        HAMSTER_ASSERT(feed && transfers && restorer && key_ring && identities && root && checks);
        HAMSTER_ASSERT(alarms && alerter && key_alarms && key_unlocker && backup && histories);
        complete_ = this;
    }
    [[nodiscard]] std::uint64_t uptime_s() const {
        return static_cast<std::uint64_t>((control->clock.now() - facts.started).count()) /
               1'000'000;
    }
};

}  // namespace hamster::admin
