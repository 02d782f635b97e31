// What a node says of its disks in the metadata, and when it gives one up. Pure, except where said.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "disks/disk_set.h"
#include "node/node.h"
#include "proto/records.pb.h"

namespace hamster::node {

// Without capacity and state.
proto::Disk row_of(const disks::Member& member);
// With the capacities that the drives have now; 0 for a disk that is out of use.
std::vector<proto::Disk> rows_of(std::span<const disks::Member> members, const Options& options);
// Whether two disks share their free space. Asks the drives.
bool share_file_system(const disks::Member& a, const disks::Member& b);

bool was_removed(const proto::Node& self, const proto::Disk& disk);
// Those of `seen` that the row of the node lacks, or describes otherwise.
std::vector<proto::Disk> news_among(std::vector<proto::Disk> seen, const proto::Node& self);

struct Absence {
    runtime::Micros lasts{0};
    std::size_t undecided = 0;  // disks of the node that are out of use and ACTIVE, this one too
    std::uint32_t parity = 0;
};
// Why a disk that is out of use is not given up, for people. Empty: it is to be.
std::string rebuild_waits_for(const Absence& absence, runtime::Micros rebuild_after);

}  // namespace hamster::node
