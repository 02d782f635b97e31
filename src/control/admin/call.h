// The context that the handler of an admin operation receives. `Call` has what every handler needs;
// each derived struct adds the node's components for one subject, so that a handler sees no more of
// the node than it uses. The type of the handler's first parameter selects the struct.
//
// A context lives until its handler returns, and the components outlive it. Use it only on the
// control event loop.
#pragma once

#include <cstddef>

#include "admin/node_facts.h"
#include "meta/replica/attributing_group.h"
#include "meta/replica/replica.h"
#include "runtime/world.h"

namespace hamster::backup {
class Restorer;
}
namespace hamster::cluster {
class Cluster;
}
namespace hamster::feed {
class FeedConsumers;
}
namespace hamster::jobs {
class Runner;
}
namespace hamster::keys {
class KeyRing;
}
namespace hamster::reconcile {
class Reconciler;
}
namespace hamster::s3 {
class Trace;
}
namespace hamster::transfer {
struct Context;
}

namespace hamster::admin {

struct Backend;
class AlarmMonitor;
class Alerter;
class DiskControl;
class RequestEndpoint;
class Identities;
class MetadataBackup;
class MetricsRecorder;
class RootKeyPairs;

struct Call {
    explicit Call(Backend* node);

    const NodeFacts& facts;
    runtime::World* control;  // of the control loop
    meta::Replica* metadata;
    // The Raft group of the metadata, wrapped so that each command that is proposed through it
    // names the caller. Set only for an operation with `kAuditedChange`.
    meta::AttributingGroup* attributing = nullptr;
    RequestEndpoint* request_endpoint = nullptr;  // the endpoint on which the request arrived

    // Returns the caller's audit information, for a command that is proposed later or elsewhere.
    [[nodiscard]] proto::Caller caller() const {
        return attributing != nullptr ? attributing->caller() : proto::Caller();
    }
    // Suppresses the audit record that a successful change would get. Used when the operation has
    // only asked for confirmation, or when other commands carry the record.
    void waive_record() const {
        if (attributing != nullptr) attributing->waive_record();
    }
    // Handlers propose their commands through this, so that the commands name the caller.
    [[nodiscard]] meta::Group* changes() const { return meta::either(attributing, metadata); }
};

struct ClusterCall : Call {
    explicit ClusterCall(Backend* node);
    cluster::Cluster* cluster;
};

struct KeysCall : ClusterCall {
    explicit KeysCall(Backend* node);
    keys::KeyRing* key_ring;
};

struct BackupCall : ClusterCall {
    explicit BackupCall(Backend* node);
    MetadataBackup* backup;
};

struct MetricsCall : ClusterCall {
    explicit MetricsCall(Backend* node);
    MetricsRecorder* recorder;
};

struct JobsCall : ClusterCall {
    explicit JobsCall(Backend* node);
    const jobs::Runner* runner;
};

struct TraceCall : ClusterCall {
    explicit TraceCall(Backend* node);
    s3::Trace* trace;
};

struct UsersCall : Call {
    explicit UsersCall(Backend* node);
    Identities* identities;
    const RootKeyPairs* root;
};

struct RepairCall : Call {
    explicit RepairCall(Backend* node);
    reconcile::Reconciler* reconciler;
    keys::KeyRing* key_ring;
};

struct DiskCall : ClusterCall {
    explicit DiskCall(Backend* node);
    DiskControl* disks;
    AlarmMonitor* alarms;
};

struct FeedCall : Call {
    explicit FeedCall(Backend* node);
    feed::FeedConsumers* feed;
};

struct AlertCall : FeedCall {
    explicit AlertCall(Backend* node);
    const Alerter* alerter;
};

struct EventsCall : Call {
    explicit EventsCall(Backend* node);
    const State& state;
    std::size_t& waiting_readers;
};

struct TransferCall : ClusterCall {
    explicit TransferCall(Backend* node);
    const transfer::Context* transfers;
};

struct BackupRestoreCall : TransferCall {
    explicit BackupRestoreCall(Backend* node);
    backup::Restorer* restorer;
};

// Gives access to every component. Only for operations that span the whole node, such as the status
// and the bug report.
struct WholeNodeCall : ClusterCall {
    explicit WholeNodeCall(Backend* node) : ClusterCall(node), whole(node) {}
    Backend* whole;
};

}  // namespace hamster::admin
