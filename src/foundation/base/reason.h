// The `Reason` of an `Error` (result.h) refines its code. It exists where a caller or an operator
// must tell apart errors that have the same code, so that nobody has to match on the message.
// Reasons are never stored, and their numbers are not sent to other nodes, so the list can be
// changed freely.
#pragma once

#include <cstdint>

#include "base/result.h"

namespace hamster::base {

enum class Reason : std::uint8_t {
    kNone,
    // Why a node does not start. Each of these has advice in base/advice.cc.
    kTooFewDisks,      // the missing disks could have newer metadata than those that are there
    kNoCurrentMirror,  // only the missing disks have the current metadata
    kPathUnreadable,   // no disk with a label was found, but this unreadable path could be one
    kMetadataDamaged,
    kEpochDamaged,     // the file that lists the recoveries
    kIdentityDamaged,  // hamster.format, a key, a certificate or the cluster secret
    kSegmentsMissing,
    kIncompleteCopy,  // a copied data directory lacks files that its original had
    kRecoveryInterrupted,
    kPeersSilent,  // the metadata may be stale, and the other members do not respond
    kNoNode,       // the data directory is empty or missing
    kDataDiskFails,
    kDataDiskFull,
    // What the operating system or RocksDB has reported.
    kDeviceError,
    kReadOnlyFileSystem,
    kNoPermission,
    kStoreError,        // any other error of RocksDB
    kStoreDeviceError,  // RocksDB has met a device error
    kDriveCutOff,       // the node has taken the drive out of use
    // Why a request has failed.
    kAccessDenied,  // by a policy
    kNoBodyMemory,
    kDiskFilledDuringUpload,
    kLeaderOutOfReach,
    kWritersWait,
    kOtherCluster,  // the peer, or the join token, belongs to another cluster
    kMalformedJoin,
};

}  // namespace hamster::base
