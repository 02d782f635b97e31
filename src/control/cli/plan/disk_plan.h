// The capacity calculator behind `hamster plan`. From the disk sizes of some hosts it computes how
// much a new store would hold, which failures it would survive, and which additional disk would
// help most. It uses the same placement functions as a running cluster. A profile is an erasure
// coding scheme, such as 4+2. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "placement/profile.h"

namespace hamster::cli::planning {

using HostDisks = std::vector<std::uint64_t>;  // the sizes of their file systems

// Parses a list such as "4T,4T,8T" or "2x4T,8T". Fails with kInvalid if it is malformed.
Result<HostDisks> parse_host(std::string_view text);

struct PlanRequest {
    std::vector<HostDisks> hosts;  // one node on each; none is empty
    std::optional<placement::Profile> profile{};
    HostDisks to_add{};  // the sizes to try; none: those of `hosts`
};

struct Outcome {
    placement::Profile profile;
    std::uint64_t bytes = 0;  // of large objects
    std::uint32_t hosts_survived = 0;
};

struct PlannedDisk {
    std::size_t host = 0;
    std::uint64_t bytes = 0;
    std::uint64_t shard_bytes = 0;
    std::uint64_t unused_bytes = 0;  // of these; 0: next to none
};

struct Addition {
    std::uint64_t disk_bytes = 0;
    std::size_t host = 0;  // an index into the hosts; one past the last means a new host
    Outcome outcome;
};

struct DiskPlan {
    std::size_t hosts = 0;
    std::vector<PlannedDisk> disks;
    std::uint64_t raw_bytes = 0;
    Outcome outcome;
    // Up to so many bytes of objects, any one dead disk is rebuilt onto the others.
    std::uint64_t rebuilds_up_to = 0;
    std::vector<Outcome> others;      // profiles that fit too
    std::vector<Addition> additions;  // each size on its best host; the smallest first
    std::optional<Addition> best;     // nullopt: none of them helps

    bool serves_without_a_host = false;  // reads and writes, whichever host it is
};

// Fails with kInvalid if there are too many disks, or too few for the profile.
Result<DiskPlan> make_plan(const PlanRequest& question);

}  // namespace hamster::cli::planning
