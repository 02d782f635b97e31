// What imports and replication work with. The parts outlive them.
//
// They run on an I/O loop, so that bodies keep nothing on the control loop waiting. An admin
// operation uses a copy whose `world` is that of the control loop (Jobs::context_for_admin()).
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/ids.h"
#include "base/metrics.h"
#include "crypto/random.h"
#include "crypto/secret_ring.h"
#include "http/proxy.h"
#include "keys/key_ring.h"
#include "meta/group.h"
#include "objects/service.h"
#include "runtime/world.h"
#include "s3/front/context.h"

namespace hamster::transfer {

// Tests and the simulator shorten the times, and make the batches small.
struct Options {
    std::uint64_t look_every_ms = 250;        // for an import, for links, and for what they owe
    std::uint64_t answer_within_ms = 60'000;  // another store, for each step of a request
    std::uint64_t first_retry_ms = 100;       // it doubles with each failure
    std::uint64_t longest_retry_ms = 15'000;
    std::uint64_t step_every_ms = 1000;  // how far an import or a link has come is noted so often
    std::uint64_t retry_failed_every_ms = 300'000;  // versions that a remote has refused
    std::uint64_t greet_every_ms = 60'000;          // an idle link asks if its remote is the same
    std::size_t page_size = 1000;                   // of listings and sweeps
    std::size_t parallel = 16;                      // versions under way, of an import or a link
    http::Proxies proxies;                          // on the way to other stores
};

// Written on the control loop, read on any.
struct Role {
    std::atomic<bool> leads = false;
    std::atomic<bool> is_stopping = false;
};

struct Context {
    runtime::World* world = nullptr;
    meta::Group* metadata = nullptr;
    objects::Service* objects = nullptr;
    keys::KeyRing* key_ring = nullptr;
    const crypto::SecretRing* secrets = nullptr;
    crypto::KeySource* keys = nullptr;
    const s3::Settings* s3 = nullptr;
    base::Metrics* metrics = nullptr;
    base::ClusterId cluster = {};
    Options options = {};
    std::function<bool()> is_overloaded = {};  // clients of this node wait; any loop
    const Role* role = nullptr;                // set by Jobs

    // Whether this node does the work. For a moment two nodes may think so.
    [[nodiscard]] bool leads() const { return role->leads && !is_stopping(); }
    [[nodiscard]] bool is_stopping() const { return role->is_stopping; }
    // Waits, or until the node stops: false then.
    runtime::Task<bool> pause(std::uint64_t ms) const;
    // How long to wait after so many failures in a row, from 1 on. Partly by chance.
    [[nodiscard]] std::uint64_t retry_ms(std::uint32_t failures) const;
    // For the parts of s3/ops that need no request.
    [[nodiscard]] s3::Context for_s3() const;
};

}  // namespace hamster::transfer
