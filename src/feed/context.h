// What all readers of the feed work with. The parts outlive them. Control loop.
#pragma once

#include <cstdint>
#include <string>

#include "base/ids.h"
#include "base/metrics.h"
#include "crypto/random.h"
#include "crypto/secret_ring.h"
#include "feed/node_stream.h"
#include "feed/options.h"
#include "keys/key_ring.h"
#include "meta/replica/replica.h"
#include "objects/service.h"
#include "runtime/sync.h"
#include "runtime/world.h"
#include "s3/front/context.h"

namespace hamster::feed {

struct Context {
    runtime::World* control = nullptr;
    meta::Replica* metadata = nullptr;
    objects::Service* objects = nullptr;
    keys::KeyRing* key_ring = nullptr;
    const crypto::SecretRing* secrets = nullptr;
    crypto::KeySource* keys = nullptr;
    const s3::Settings* s3 = nullptr;
    base::Metrics* metrics = nullptr;
    base::ClusterId cluster = {};
    base::NodeId node = {};
    std::string node_name = {};
    Options options = {};
    // Set by Readers.
    runtime::Gate* gate = nullptr;  // for all that they spawn; only while it is open
    NodeStream* node_stream = nullptr;
    bool is_stopping = false;

    // Waits, or until the node stops: false then.
    runtime::Task<bool> pause(std::uint64_t ms) const;
    // Whether this node does the work that one node does for the cluster. For a moment two nodes
    // may think so.
    [[nodiscard]] bool leads() const { return !is_stopping && meta::leads(*metadata); }
};

}  // namespace hamster::feed
