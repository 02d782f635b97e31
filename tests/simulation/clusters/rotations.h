// The operator replaces the cluster secret and the CA while all else goes on. What that promises:
// whoever has an old secret or an old certificate can do nothing with it, and a new one opens
// everything.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "clusters/clients.h"
#include "clusters/world.h"

namespace hamster::simulation {

// Until the faults are over.
Task<void> keep_rotating(ClientStage* stage);
// What a rotation waits for, or who has not let go of the old one; empty: none is under way.
std::string open_rotation(SimCluster& cluster);
// Empty: cluster.secret of each member opens every secret in the metadata. Else what it does not.
std::string flaw_of_secrets(SimCluster& cluster);

// The certificate that a member had at some time. Somebody may have copied it.
struct OldCertificate {
    Member* of = nullptr;
    base::NodeId node;
    base::ClusterId cluster;
    std::shared_ptr<const runtime::NodeTls> tls;
};
std::vector<OldCertificate> copy_certificates(SimCluster& cluster);
// Connects to each member with one of them whose CA was replaced since. Nobody may answer.
Task<void> show_old_certificates(SimCluster* cluster, runtime::World* world,
                                 std::vector<OldCertificate> old);

}  // namespace hamster::simulation
