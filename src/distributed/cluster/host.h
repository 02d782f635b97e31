// The callbacks and settings that a node gives to its `Cluster`. Through them the cluster module,
// which lies below the node in the order of modules, reads the node's health and notifies it of
// events. All callbacks are called on the control loop.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "cluster/trust/root_keys.h"
#include "meta/schema/level.h"
#include "proto/cluster.pb.h"
#include "runtime/task.h"

namespace hamster::cluster {

// Where a member gets its master key from, as it has reported in proto::Health.
struct NodeKeys {
    std::string node;  // its name
    bool is_heard = true;
    std::string wrapper{};
    std::string old_wrapper{};
    std::string sample{};
};

struct NodeHooks {
    std::function<proto::Health()> health;  // must not block
    // Returns the shards that this node has lost. Must not block.
    std::function<proto::ShardGaps()> gaps = [] { return proto::ShardGaps(); };
    // Durably records that this node will never again run a release below the requested format
    // level. Fails with kPrecondition if the node cannot promise that, or not now.
    std::function<runtime::Task<Result<void>>(proto::PromiseRequest)> promise;
    std::function<runtime::Task<bool>()> holds_level;
    // Called when this node's row, as of the given log index, matches its configuration.
    std::function<runtime::Task<void>(base::LogIndex)> on_known;
    // Called when the node has met a later recovery epoch and must restart; see rejoin.h.
    std::function<void()> on_superseded;
    std::uint32_t level = meta::kLevel;  // the highest format level that this release knows
    // Returns the fingerprints of root's key pairs; see root_mark() in root_keys.h.
    std::function<std::vector<std::string>()> root_marks;
    // Computes the proof that is sent when dialing a node of a cluster; see root_keys.h.
    std::function<std::string(const base::ClusterId&, const base::NodeId&)> seeker_mark;
    // Root's first key pair encrypts node.key, with `root_rounds` of PBKDF2; see KeySealing.
    std::function<RootPair()> root_pair;
    std::uint32_t root_rounds = 0;
    // Called after the files of the node's key and certificates were written.
    std::function<runtime::Task<void>()> on_credentials;
    // Every second one of these two is called. The leader compares the members' master keys and
    // gets a description of any difference; the others receive that text. Empty means no
    // difference.
    std::function<std::string(std::vector<NodeKeys>)> compare_keys;
    std::function<void(std::string)> on_key_difference;
    bool is_like_minio = false;  // nodes that join inherit it: node::Identity
};

}  // namespace hamster::cluster
