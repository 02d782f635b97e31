// Brings this node back into its cluster after it has missed a recovery, or lost its metadata
// (docs/adr/0029). When it meets a later epoch it stops taking part. Its next start sets its
// metadata aside. It then serves its shards, but does not vote until the leader has confirmed that
// its old vote is in no membership. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "cluster/membership/epoch.h"

namespace hamster::cluster {

class Homecoming {
  public:
    Homecoming(runtime::World* control, proto::Epoch epoch)
        : control_(control), epoch_(std::move(epoch)) {}

    // `call`: once, when this node has met a later epoch. `changed_ms`: as of judge_meeting().
    void watch(std::function<void()> call, std::function<std::uint64_t()> changed_ms);

    [[nodiscard]] const proto::Epoch& epoch() const { return epoch_; }
    [[nodiscard]] bool is_returning() const { return epoch_.state() != proto::Epoch::TAKING_PART; }
    // Its log and its vote may count.
    [[nodiscard]] bool takes_part() const { return !is_returning() && !later_; }

    // A member has greeted. `name`: for people.
    void meet(const base::NodeId& node, const std::string& name, const rpc::Epoch& theirs);
    // For people: who is in another epoch, and what to do.
    [[nodiscard]] std::vector<std::string> notes() const;

    // This node has begun an epoch. Before any other one is heard.
    runtime::Task<Result<void>> begin_epoch(rpc::EpochStep step);
    // The leader says that it may take part.
    runtime::Task<Result<void>> arrive(proto::ReturnRequest leave);
    // When nothing runs any more: writes down what the next start has to do.
    runtime::Task<void> stop();

  private:
    struct Other {
        std::string note;
        runtime::Time met_at;
    };

    void follow(const std::string& name, const rpc::Epoch& theirs);

    runtime::World* control_;
    proto::Epoch epoch_;
    std::optional<proto::Epoch> later_;  // that it is to start in
    std::map<base::NodeId, Other> others_;
    std::function<void()> on_superseded_;
    std::function<std::uint64_t()> changed_ms_;
    bool is_arriving_ = false;
};

}  // namespace hamster::cluster
