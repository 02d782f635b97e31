// Sends the core's messages. It fills appends with entries, from memory or from the disk, and it
// keeps the cluster's clock, whose readings travel on these messages. Control loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "raft/core.h"
#include "raft/driver/cluster_clock.h"
#include "raft/driver/entry_cache.h"
#include "raft/log.h"
#include "runtime/world.h"

namespace hamster::raft {

// Where messages go. They may get lost; none of these calls waits.
class Transport {
  public:
    virtual ~Transport() = default;
    virtual void send(proto::RaftMessage message) = 0;
    // Begins to stream the state to a follower whose entries are gone from the log, says up to
    // where with Driver::snapshot_began(), and reports with Driver::snapshot_sent(). At most one at
    // a time for each follower.
    virtual void send_snapshot(const NodeId& to) = 0;
    // Whether another node is likely to get what is sent. Only for what people are told.
    [[nodiscard]] virtual bool reaches(const NodeId& node) const = 0;
};

class Messenger {
  public:
    // The pointers outlive it. `message_bytes`: of entries in one append, at least one entry.
    Messenger(runtime::Clock* clock, Transport* transport, Log* log, const EntryCache* cache,
              NodeId self, std::uint64_t message_bytes)
        : clock_(clock),
          transport_(transport),
          log_(log),
          cache_(cache),
          self_(self),
          message_bytes_(message_bytes) {}
    // Before this only the time may be asked for.
    void begin(Core* core) { core_ = core; }

    void post(proto::RaftMessage message);
    // Whether one message takes all of its entries, and the cache has them.
    [[nodiscard]] bool fits_at_once(const Send& send) const;
    void send_from_cache(Send send);
    // Fills the message from the disk, and answers its last entry: for finish(). An error leaves it
    // without entries.
    runtime::Task<Result<LogIndex>> load(Send* send);
    // Posts an append that ends with `last`, unless the term has changed.
    void finish(Send send, LogIndex last);

    // Takes the sender's clock from a message that has arrived.
    void note_clock(const proto::RaftMessage& message);
    // ms since 1970: the median of the voters' clocks while this node leads, otherwise what the
    // leader says. Not monotonic; cluster_clock.h.
    [[nodiscard]] std::uint64_t cluster_time_ms();
    // False: cluster_time_ms() may be no better than this node's own clock. True whenever a leader
    // has committed in its term.
    [[nodiscard]] bool knows_cluster_time();
    // As Driver's.
    [[nodiscard]] Error why_no_leader() const;

  private:
    [[nodiscard]] LogIndex last_in_message(const Send& send) const;
    [[nodiscard]] ClusterClock::Asked clock_now();

    runtime::Clock* clock_;
    Transport* transport_;
    Log* log_;
    const EntryCache* cache_;
    const NodeId self_;
    const std::uint64_t message_bytes_;
    Core* core_ = nullptr;
    ClusterClock cluster_clock_;
};

}  // namespace hamster::raft
