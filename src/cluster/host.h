// What a node does for its cluster. Control loop.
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

// What a member says about the sources of its master key, as in proto::Health.
struct NodeKeys {
    std::string node;  // its name
    bool is_heard = true;
    std::string wrapper{};
    std::string old_wrapper{};
    std::string sample{};
};

struct Host {
    std::function<proto::Health()> health;                                       // must not wait
    std::function<proto::ShardGaps()> gaps = [] { return proto::ShardGaps(); };  // the same
    // Durable when it returns. kPrecondition: not this node, or not now.
    std::function<runtime::Task<Result<void>>(proto::PromiseRequest)> promise;
    std::function<runtime::Task<bool>()> holds_level;
    // The metadata after this entry says of the node what it says itself.
    std::function<runtime::Task<void>(base::LogIndex)> on_known;
    // It has met a later epoch, and has to be stopped and started: homecoming.h.
    std::function<void()> on_superseded;
    std::uint32_t level = meta::kLevel;                    // the highest it knows
    std::function<std::vector<std::string>()> root_marks;  // root_keys.h
    // The same for who looks for a node of a cluster.
    std::function<std::string(const base::ClusterId&, const base::NodeId&)> seeker_mark;
    // Root's first key pair seals node.key, with so many rounds of PBKDF2: see KeySealing.
    std::function<RootPair()> root_pair;
    std::uint32_t root_rounds = 0;
    // The files of the key and the certificates were written.
    std::function<runtime::Task<void>()> on_credentials;
    // Each second one of the two. The leader has the members compared, and gets how they differ;
    // the others are told that. Empty: they do not.
    std::function<std::string(std::vector<NodeKeys>)> compare_keys;
    std::function<void(std::string)> on_key_difference;
    bool is_like_minio = false;  // nodes that join inherit it: node::Identity
};

}  // namespace hamster::cluster
