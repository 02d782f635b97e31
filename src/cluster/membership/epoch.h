// The epoch of a node: which history of the metadata it belongs to. Each recovery begins a new
// epoch. Nodes of different epochs cannot connect, so no old log, vote or leader counts again
// (docs/adr/0029). The file: docs/formats/data-directory.md.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/result.h"
#include "proto/cluster.pb.h"
#include "rpc/hello.h"
#include "runtime/world.h"

namespace hamster::cluster {

inline constexpr std::string_view kEpochFile = "cluster.epoch";

// Without a file: the first epoch, and the node takes part. kCorrupt.
runtime::Task<Result<proto::Epoch>> load_epoch(runtime::Disk* disk);
runtime::Task<Result<void>> store_epoch(runtime::Disk* disk, proto::Epoch epoch);

// The rest is pure.
rpc::Epoch steps_of(const proto::Epoch& epoch);
// The oldest ones go when there are too many. The last one may be added again.
void add_step(proto::Epoch* epoch, rpc::EpochStep step);

// What a node does that meets one of another epoch.
enum class Meeting : std::uint8_t {
    kOursIsLater,  // the other node has to follow
    kFollow,       // the other one is later
    // Both sides have something that the other one lacks: only people can choose.
    kStandOff,
};
// `changed_ms`: when an object was last changed here, as cluster time.
Meeting judge_meeting(const rpc::Epoch& ours, const rpc::Epoch& theirs, std::uint64_t changed_ms);

}  // namespace hamster::cluster
