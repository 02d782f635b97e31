// One node's copy of the metadata, which raft/driver keeps equal to the other copies. This
// interface adds to Group what the cluster module needs: messages, members, sums and doubt. Control
// loop, unless a method says otherwise.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "meta/group.h"
#include "meta/recovery/checkpoint_file.h"
#include "proto/raft.pb.h"
#include "raft/driver/driver.h"

namespace hamster::meta {

class BlobCensus;

// What the group of one node asks of that of another.
enum class Ask : std::uint8_t { kPropose = 1, kSnapshot = 2 };

// The way to the other nodes.
class Wire {
  public:
    virtual ~Wire() = default;
    // One-way; may get lost.
    virtual void send(proto::RaftMessage message) = 0;
    // Whether the node is likely to answer. Only for what people are told.
    [[nodiscard]] virtual bool is_up(base::NodeId /*node*/) const { return true; }
    // Answered by Replica::serve() over there. After any error but kDenied it may have run or not.
    virtual runtime::Task<Result<std::string>> ask(base::NodeId to, Ask what, std::string payload,
                                                   runtime::Time deadline) = 0;
};

// Of a planted bug, which some nodes have: what they write for the owner of a version.
inline constexpr std::string_view kOtherOwner = "another owner";
inline bool makes_other_rows(const base::NodeId& node) { return node.view().back() % 4 == 1; }

class Replica : public Group {
  public:
    // From other nodes, whose identity has been verified.
    virtual void receive(const proto::RaftMessage& message) = 0;
    virtual runtime::Task<Result<std::string>> serve(base::NodeId from, Ask what,
                                                     std::string payload) = 0;

    // Cluster time of the latest entry that is applied here, ms since 1970; 0: none is.
    [[nodiscard]] virtual std::uint64_t last_stamp() const = 0;
    // The time by which locks end, as far as this node can prove it now; 0: not known. Any loop.
    virtual std::uint64_t steady_now() = 0;
    // `changed` is called after members, tokens or the trust of the metadata changed, or who votes
    // or leads; it must not wait. One watcher.
    virtual void watch(std::function<void()> changed) = 0;
    // The same for users and their keys.
    virtual void watch_identities(std::function<void()> changed) = 0;
    // The level of the cluster, as far as it is applied here.
    [[nodiscard]] virtual std::uint32_t level() const = 0;
    // The live blobs by partition. It follows apply; somebody else must call its count_more().
    virtual BlobCensus& census() = 0;
    // BlobCensus::save(), if the store is sound.
    virtual Result<void> save_census() = 0;

    // The sum of the state (state_sum.h) after the latest entry; nullopt: not known, or in doubt.
    struct Summed {
        raft::LogIndex index;
        std::uint64_t sum = 0;
    };
    [[nodiscard]] virtual std::optional<Summed> sum() const = 0;
    // After an earlier entry; nullopt: not known any more, or not yet.
    [[nodiscard]] virtual std::optional<std::uint64_t> sum_after(raft::LogIndex index) const = 0;
    // The rows came as a snapshot up to this entry; 0: they were made here.
    [[nodiscard]] virtual raft::LogIndex copied() const = 0;
    // After this entry, the last time that was asked, most voters had what this replica has.
    [[nodiscard]] virtual raft::LogIndex agreed() const = 0;
    virtual void note_agreed(raft::LogIndex index) = 0;
    // Most others have another state after that entry. This replica answers nobody any more until
    // it has got theirs: the leader sends it when it is asked to. Not where nobody else votes.
    virtual void doubt(raft::LogIndex index) = 0;
    [[nodiscard]] virtual bool is_in_doubt() const = 0;
    // For people.
    [[nodiscard]] virtual std::string_view reason_for_doubt() const = 0;
    // The leader sends its state to such a replica, which has come to `from`. To be called again
    // and again; who needs another one soon after has to wait for it, longer each time.
    virtual void send_state(base::NodeId to, raft::LogIndex from) = 0;
    // Writes all that was acknowledged before the call to a checkpoint, at once; `path` is relative
    // to the data directory. Errors as view()'s and write_checkpoint()'s.
    virtual runtime::Task<Result<CheckpointInfo>> back_up(std::string path) = 0;
    // Whether the log and the checkpoints of this node alone have all that the store has. If not,
    // and checkpoints are vital, it begins one.
    virtual bool can_rebuild_store() { return false; }
    // This one cannot be read. It stays until a new one is written.
    virtual void replace_checkpoint(const std::string& /*path*/) {}
    // Reads the kept checkpoints, and returns the paths of damaged or missing ones. It also reads
    // their source, the store, which notes its own damage. *is_over ends this call and the next.
    virtual runtime::Task<std::vector<std::string>> damaged_checkpoints(
        const std::atomic<bool>* is_over) = 0;
    // Makes these checkpoints and log files unnecessary, and removes them: it writes both
    // checkpoints anew from the store, and truncates the log up to them. That needs a leader and
    // free space, so the caller must verify the outcome.
    virtual runtime::Task<void> replace_files(std::set<std::string> damaged,
                                              const std::atomic<bool>* is_over) = 0;
    // From here on nobody waits for a leader: who has none is answered at once. Nor does a snapshot
    // wait for space on the disk. Before stop().
    virtual void end_waiting() = 0;
    [[nodiscard]] virtual const raft::Driver& driver() const = 0;
    // As raft::Driver's; only where the leader is.
    virtual runtime::Task<Result<void>> change_members(raft::Members next) = 0;
    virtual Result<void> transfer(base::NodeId to) = 0;
    // As raft::Driver's.
    virtual void set_disk_degraded(bool is_degraded) = 0;
    virtual bool come_back(base::Term term, base::LogIndex needed) = 0;
    virtual void keep(raft::Position committed) = 0;
    virtual runtime::Task<std::uint64_t> chain_at(base::LogIndex index) = 0;
    // As GroupOptions::floor, from now on.
    virtual void set_floor(base::LogIndex index) = 0;
};

// Leads, and has the rows to do it by.
inline bool leads(const Replica& replica) {
    return replica.driver().core().role() == raft::Role::kLeader && !replica.is_in_doubt();
}

}  // namespace hamster::meta
