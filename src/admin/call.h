// What the handler of an operation gets of the node: a Call, or the kind of it that adds the parts
// for its subject. The type of the handler's first parameter chooses. It ends with the handler, and
// the parts outlive it. Control loop.
#pragma once

#include <cstddef>

#include "admin/node_facts.h"
#include "meta/replica/on_behalf.h"
#include "meta/replica/replica.h"
#include "runtime/world.h"

namespace hamster::cluster {
class Cluster;
}
namespace hamster::feed {
class Readers;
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
class Jobs;
}

namespace hamster::admin {

struct Backend;
class DiskControl;
class Entrance;
class Identities;
class MetadataBackup;
class Recorder;
class RootPairs;

struct Call {
    explicit Call(Backend* node);

    const NodeFacts& facts;
    runtime::World* control;
    meta::Replica* metadata;
    meta::OnBehalf* asked = nullptr;  // only for an operation with kChanges
    Entrance* entrance = nullptr;     // of the request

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
    Recorder* recorder;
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
    const RootPairs* root;
};

struct RepairCall : Call {
    explicit RepairCall(Backend* node);
    reconcile::Reconciler* reconciler;
    keys::KeyRing* key_ring;
};

struct DiskCall : ClusterCall {
    explicit DiskCall(Backend* node);
    DiskControl* disks;
};

struct FeedCall : Call {
    explicit FeedCall(Backend* node);
    feed::Readers* feed;
};

struct EventsCall : Call {
    explicit EventsCall(Backend* node);
    const State& state;
    std::size_t& waiting_readers;
};

struct TransferCall : ClusterCall {
    explicit TransferCall(Backend* node);
    transfer::Jobs* transfers;
};

// Only for what tells about every part: the status and the report.
struct WholeCall : ClusterCall {
    explicit WholeCall(Backend* node) : ClusterCall(node), whole(node) {}
    Backend* whole;
};

}  // namespace hamster::admin
