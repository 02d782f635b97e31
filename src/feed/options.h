// What the readers of the feed can be told. Tests and the simulator shorten the times.
#pragma once

#include <cstdint>

#include "http/proxy.h"

namespace hamster::feed {

struct Options {
    std::uint64_t look_every_ms = 1000;  // for targets, restores, and records that are too old
    http::Proxies proxies;               // on the way to targets
};

}  // namespace hamster::feed
