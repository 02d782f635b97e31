// The state of one shard on one disk, as a node reports it in response to RemoteMethod::kLookUp. It
// comes from the shard index and from damage that is already known; the shard is not read. Reads,
// repair and the listing of objects at risk use it to find out where a blob's shards are.
#pragma once

#include <cstdint>

namespace hamster::objects {

// These numbers are part of the wire format, except the last one.
enum class ShardState : std::uint8_t {
    kWhole = 0,
    kDamaged = 1,       // some slices do not verify; repair looks after it
    kNone = 2,          // it is not there
    kBeyondRepair = 3,  // damaged or not there, and too little is left elsewhere to restore it
    kUnknown = 4,       // the node does not answer
};

}  // namespace hamster::objects
