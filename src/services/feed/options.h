// The intervals, timeouts and batch sizes of the consumers of the change feed: the audit export,
// point-in-time restores and webhooks. They reach the consumers as a part of feed::Context. Tests
// and the simulator shorten the times.
#pragma once

#include <cstddef>
#include <cstdint>

#include "http/proxy.h"

namespace hamster::feed {

struct Options {
    // How often to poll for targets (webhooks and the audit export), restores and expired records.
    std::uint64_t look_every_ms = 1000;
    // The audit export's least time between two rounds, unless the backlog is large: for the feed,
    // and for a node's own records (node_stream.h). An unauthenticated client can cause a file of
    // the latter in each round.
    std::uint64_t export_every_ms = 10'000;
    std::uint64_t node_stream_every_ms = 60'000;
    // The most keys that one command of a restore changes. No other command is applied meanwhile.
    std::size_t restore_step_keys = 200;
    // How often the leader checks its metadata for new events, if there is a webhook.
    std::uint64_t webhook_poll_ms = 50;
    std::uint64_t answer_within_ms = 30'000;  // timeout of each request to a webhook
    std::uint64_t first_retry_ms = 100;       // it doubles with each failure
    std::uint64_t longest_retry_ms = 15'000;
    std::uint64_t move_cursor_every_ms = 200;  // least time between two commits of a cursor
    http::Proxies proxies;                     // for requests to webhooks and other stores
};

}  // namespace hamster::feed
