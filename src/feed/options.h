// What the readers of the feed can be told. Tests and the simulator shorten the times.
#pragma once

#include <cstddef>
#include <cstdint>

#include "http/proxy.h"

namespace hamster::feed {

struct Options {
    std::uint64_t look_every_ms = 1000;  // for targets, restores, and records that are too old
    // Of the audit export: the least time between two rounds, unless very much waits. A stranger
    // can cause a file of the node's stream each time.
    std::uint64_t export_every_ms = 10'000;
    std::uint64_t node_stream_every_ms = 60'000;
    // That one command of a restore changes, at most. No other command applies meanwhile.
    std::size_t restore_step_keys = 200;
    // Of webhooks. The leader looks so often whether its metadata has changed, if there is one.
    std::uint64_t webhook_poll_ms = 50;
    std::uint64_t answer_within_ms = 30'000;  // a receiver, for each request
    std::uint64_t first_retry_ms = 100;       // it doubles with each failure
    std::uint64_t longest_retry_ms = 15'000;
    std::uint64_t move_cursor_every_ms = 200;  // at most
    http::Proxies proxies;                     // on the way to targets
};

}  // namespace hamster::feed
