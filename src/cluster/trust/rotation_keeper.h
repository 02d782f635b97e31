// Drives a rotation of the cluster secret or the CA to its end (docs/adr/0026). Each node does its
// part of a step, and the leader begins the next step when all have. The progress is in the
// metadata, so no crash loses it. Control loop.
#pragma once

#include <functional>

#include "cluster/trust/rotation_part.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

class RotationKeeper {
  public:
    // `members`: as the leader sees them. Pointers outlive this.
    RotationKeeper(runtime::World* control, crypto::KeySource* keys, meta::Replica* replica,
                   Secrets* secrets, RotationPart* part,
                   std::function<proto::ClusterStatus()> members)
        : control_(control),
          keys_(keys),
          replica_(replica),
          secrets_(secrets),
          part_(part),
          members_(std::move(members)) {}

    void start();
    runtime::Task<void> stop();

  private:
    runtime::Task<void> loop();
    runtime::Task<Result<void>> lead();
    runtime::Task<Result<void>> advance(proto::Rotation rotation, proto::ClusterStatus status);
    // The next secrets of the metadata, as many as one command may have.
    runtime::Task<Result<void>> reseal(proto::Rotation rotation);
    [[nodiscard]] Result<proto::Command> order_for(const proto::Rotation& rotation) const;

    runtime::World* control_;
    crypto::KeySource* keys_;
    meta::Replica* replica_;
    Secrets* secrets_;
    RotationPart* part_;
    std::function<proto::ClusterStatus()> members_;
    bool stopping_ = false;
    std::string told_;  // what went wrong last
    runtime::Gate gate_;
};

}  // namespace hamster::cluster
