// The replicated metadata as its users see it: they propose commands and read views. An answer
// comes only after the command is durable on a majority of the voters, and a view holds every
// command that was answered before it. A cluster has one group, which holds all metadata.
//
// Files under `dir`: log/ and vote (raft/log.h), and store/ or another store
// (replica/store_dirs.h). The store has no log of its own. It is flushed now and then, and the next
// start applies again from the Raft log what the store lacks.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "base/ids.h"
#include "base/metrics.h"
#include "base/result.h"
#include "kv/store.h"
#include "meta/schema/level.h"
#include "meta/view/view.h"
#include "proto/commands.pb.h"
#include "runtime/world.h"

namespace hamster::meta {

class Wire;  // meta/replica/replica.h
class Replica;

class Group {
  public:
    virtual ~Group() = default;
    // Proposes a command and answers once it is committed, applied and durable. Mints request_id
    // when empty; sets the stamp. Who retries mints it himself (mint_request_id of stamp_now())
    // and keeps it. A refusal by the state (NO_SUCH_KEY, PRECONDITION_FAILED, ...) is an Answer,
    // not an Error. Errors: kUnknownOutcome (it may have happened: retry with the same request
    // id), and those that say that this proposal changed nothing: kNoSpace, kTooLarge,
    // kUnavailable (stopping), kIo (an earlier failure poisoned the group; it only reads until it
    // is opened again). Any loop. Where another node leads it is forwarded, and tried again for
    // some seconds while nobody does.
    virtual runtime::Task<Result<proto::Answer>> propose(proto::Command command) = 0;
    // A linearizable view: everything acknowledged before the call is in it. Any loop.
    // kUnavailable when leadership cannot be confirmed.
    virtual runtime::Task<Result<View>> view() = 0;
    // What is applied here, without asking anybody: it may lag behind what others know, but not
    // behind a view that was taken here before. Any loop.
    [[nodiscard]] virtual View here() = 0;
    // Grows after here() has got another newest version of a master key, or may have. Any loop.
    [[nodiscard]] virtual std::uint64_t master_key_changes() const = 0;
    // Cluster time, ms since 1970: the stamp the next command would get. Any loop.
    virtual std::uint64_t stamp_now() = 0;
    // The date of that stamp (schema/date_map.h). Any loop.
    virtual std::uint64_t date_now() { return stamp_now(); }
    // The date from which a new retention counts: retention_start() of now. Any loop.
    virtual std::uint64_t retention_now() { return date_now(); }
    // What most clocks of the cluster say now, as far as this node has heard: cluster time may be
    // ahead of them. Any loop.
    virtual std::uint64_t clocks_now() = 0;
    // Waits for the proposals under way, then flushes the store, so that the next start has
    // nothing to replay. Later proposals answer kUnavailable. On the control loop, once. Views must
    // be gone before the group is destroyed.
    virtual runtime::Task<void> stop() = 0;
};

// Work that an operator can ask for takes a `through`: the group by which its commands name who has
// asked (replica/on_behalf.h). Null: nobody has, and they go to the node's own.
inline Group* either(Group* through, Group* own) { return through != nullptr ? through : own; }

// Of the metadata of a node that votes alone: nobody else has it. meta/recovery/checkpoints.h
struct CheckpointOptions {
    std::string_view dir;  // beside the group's, a literal; empty: none are made
    std::uint64_t after_bytes = 256ULL << 20;         // of the log, or as many as the metadata has
    std::uint64_t after_ms = 24ULL * 60 * 60 * 1000;  // of cluster time, if anything has changed
    std::uint64_t reserve_bytes = 1ULL << 30;         // space that is for other things
    // True: the store may be lost while the log is not, as on a node with several disks. Then the
    // last checkpoint stays, also on a full disk and when others vote. Control loop; may be empty.
    std::function<bool()> are_vital = {};
};

struct GroupOptions {
    std::uint64_t flush_after_bytes = 64ULL << 20;  // log bytes between store flushes
    std::uint64_t wal_file_bytes = 64ULL << 20;
    std::uint64_t keep_log_bytes = 1ULL << 30;  // at most, for nodes that are behind
    kv::Options store;
    // A store of this size goes into checkpoints and snapshots as table files, not row by row.
    std::uint64_t tables_from_bytes = 16ULL << 20;
    base::ClusterId cluster{};  // metadata of another cluster is refused; zero: not checked
    // This node. Zero: the one that voted first, or a new one; for a lone voter only.
    base::NodeId self{};
    // The directory was made by joining a cluster: nothing there means that nothing has come yet.
    // Without it a group that names no members is that of a lone voter.
    bool is_newcomer = false;
    base::LogIndex floor{};  // it does not vote before its log has this entry: raft/core.h
    Wire* wire = nullptr;    // to the other nodes; null: there are none
    runtime::Micros raft_tick{50'000};
    std::uint32_t level = kLevel;  // the highest that this node knows
    CheckpointOptions checkpoints;
    // Called when the log has no space for a proposal; true: it is worth another try. May be empty.
    std::function<runtime::Task<bool>()> make_room;
    // For Command.copy. Control loop; may be empty.
    std::function<std::uint64_t()> copy_mark = {};
};

// Opens (or founds, when `found` is not null and the directory is empty) the group under `dir`:
// recovers the log, replays what the store has not flushed. On the control loop, which the group
// belongs to; `control` and `metrics` outlive it.
// Errors: kNotFound when there is nothing to open and nothing to found, kInvalid when it is another
// cluster's; kCorrupt, kUnsupported. Each says what to do, and comes before anything is applied.
runtime::Task<Result<std::unique_ptr<Replica>>> open_group(runtime::World* control, std::string dir,
                                                           GroupOptions options,
                                                           const proto::ClusterInfo* found,
                                                           base::Metrics* metrics);

}  // namespace hamster::meta
