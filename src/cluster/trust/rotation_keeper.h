// Drives a rotation of the cluster secret or the CA to its end (docs/adr/0026). Each node does its
// part of a step, and the leader begins the next step when all have. The progress is in the
// metadata, so no crash loses it. Control loop.
#pragma once

#include <functional>

#include "cluster/trust/rotation_part.h"
#include "jobs/runner.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

class RotationKeeper {
  public:
    // `members`: as the leader sees them. Pointers outlive this.
    RotationKeeper(crypto::KeySource* keys, meta::Replica* replica, Secrets* secrets,
                   RotationPart* part, std::function<proto::ClusterStatus()> members)
        : keys_(keys),
          replica_(replica),
          secrets_(secrets),
          part_(part),
          members_(std::move(members)) {}

    void start(jobs::Group* group);

  private:
    jobs::Step look(jobs::Job* job);
    jobs::Step lead(jobs::Job* job, proto::Rotation rotation);
    jobs::Step advance(proto::Rotation rotation, proto::ClusterStatus status);
    // The next secrets of the metadata, as many as one command may have.
    jobs::Step reseal(proto::Rotation rotation);
    [[nodiscard]] Result<proto::Command> order_for(const proto::Rotation& rotation,
                                                   bool has_lost) const;

    crypto::KeySource* keys_;
    meta::Replica* replica_;
    Secrets* secrets_;
    RotationPart* part_;
    std::function<proto::ClusterStatus()> members_;
};

}  // namespace hamster::cluster
