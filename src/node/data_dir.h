// The data directory: what it is, whose it is, and whether this binary may use it.
//
//   hamster.format   identity and format version, human readable, checksummed; written last by
//                    init, so a directory with it is complete. docs/formats/data-directory.md
//   cluster.secret   0600; seals the secrets in the metadata. It and its like:
//   cluster/trust/secrets.h node.key  node.crt  ca.crt  cluster.acquaintances cluster/trust/trust.h
//   cluster.epoch    after a recovery: cluster/membership/epoch.h
//   node.told        what `serve` was told last about the node: saved_flags.h
//   lock             held by the process that uses the directory
//   reserve          space against a full disk: reserve.h
//   meta/  shards/   the stores
//   checkpoints/     copies of the metadata: meta/recovery/checkpoints.h
//   admin.sock       the control socket of the running node
//
// Errors say what to do.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "cluster/trust/secrets.h"
#include "meta/schema/level.h"
#include "runtime/world.h"

namespace hamster::node {

inline constexpr std::string_view kFormatFile = "hamster.format";
inline constexpr std::size_t kMaxFormatBytes = 4096;
// While it exists the node does not agree to a higher level of its cluster. An operator's file:
// `hamster hold-level`.
inline constexpr std::string_view kHoldFile = "level.held";
inline constexpr std::string_view kFoundingFile = "hamster.founding";  // an init under way
// While it exists the node waits for its peers, and has served no client: form.h.
inline constexpr std::string_view kFormingFile = "cluster.forming";
using cluster::kSecretFile;
inline constexpr std::string_view kLockFile = "lock";
inline constexpr std::string_view kReserveFile = "reserve";
inline constexpr std::string_view kMetaDir = "meta";
inline constexpr std::string_view kShardsDir = "shards";
inline constexpr std::string_view kCheckpointsDir = "checkpoints";
inline constexpr std::string_view kControlSocket = "admin.sock";

// Ends the messages about a directory without a node. Whoever runs init where a member's disk is
// not mounted gets a second store with the same keys, and what it acknowledges nobody else sees.
Error no_node_error(std::string_view facts);

// In the top of every drive of MinIO.
inline constexpr std::string_view kMinioDir = ".minio.sys";
inline constexpr std::string_view kMinioDirAdvice =
    "this directory belongs to MinIO (it holds .minio.sys), and Hamster cannot read MinIO's files. "
    "Nothing has been changed. Give Hamster a new directory or volume, run both servers side by "
    "side, and copy the objects with `mc mirror`: see docs/guides/coming-from-minio.md";

struct Identity {
    base::ClusterId cluster;
    base::NodeId node;
    std::uint64_t created_ms = 0;
    bool is_newcomer = false;  // joined a cluster; otherwise founded it
    // The highest level that its cluster may have: a release that does not know it cannot use the
    // directory.
    std::uint32_t format = meta::kFirstLevel;
    // `hamster server` has made the store, in 0.17.0 or later: MinIO's variables count there.
    bool is_like_minio = false;
    bool operator==(const Identity&) const = default;
};

std::string format_identity(const Identity& identity);
// kCorrupt when damaged, kUnsupported when the format is higher than `known`.
Result<Identity> parse_identity(std::string_view text, std::uint32_t known = meta::kLevel);

// Takes the lock and reads the identity of a directory that init has finished. meta/ may be
// missing.
runtime::Task<Result<Identity>> claim_data_dir(runtime::Disk* disk,
                                               std::uint32_t known = meta::kLevel);
// From here on the directory is `identity.format`'s; durable when it returns.
runtime::Task<Result<void>> note_format(runtime::Disk* disk, Identity identity);

// Whether the directory is empty, or has only what an init or a join left that was interrupted;
// then it takes the lock. False: it has a node, or had one. Other files are refused.
runtime::Task<Result<bool>> claim_if_unmade(runtime::Disk* disk);
// Removes what such an init or join left. A node that was never finished has voted for nothing and
// holds nothing.
runtime::Task<Result<void>> discard_unfinished(runtime::Disk* disk);

// A file, or a directory with all in it.
runtime::Task<Result<void>> remove_tree(runtime::Disk* disk, std::string top);

// Takes the lock and answers the identity to found the node with: a new one, or that of an init
// that was interrupted. Refuses a directory that holds anything but hamster's own half-made files.
runtime::Task<Result<Identity>> begin_init(runtime::World* world,
                                           std::uint32_t known = meta::kLevel);
// The same for a node that joins `cluster`, whose level is not known yet.
runtime::Task<Result<Identity>> begin_join(runtime::World* world, base::ClusterId cluster,
                                           std::uint32_t known = meta::kLevel);
// The stores are founded: the directory is complete. `is_forming`: with kFormingFile.
runtime::Task<Result<void>> finish_init(runtime::Disk* disk, Identity identity,
                                        bool is_forming = false);

}  // namespace hamster::node
