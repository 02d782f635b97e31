// What this node has heard of how far each other member has come, and what follows when they speak
// again: whether one of the two was set back in time. docs/formats/raft-messages.md has the rules.
// Pure. Messages may be lost, late or doubled.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "proto/raft.pb.h"
#include "raft/core.h"

namespace hamster::raft {

class Standings {
  public:
    enum class Finding : std::uint8_t {
        kNothing,
        kSenderIsPast,  // or its message is late: it knows which, once it gets a stamp
        kSelfIsPast,
    };
    struct Peer {
        proto::Heard heard;
        std::uint64_t turn = 1;      // of this node, towards the peer
        std::optional<Mark> echoed;  // what it is known to have heard of this run
        // Where the own log ended at its last message without a finding; nullopt: none has come.
        std::optional<LogIndex> agreed_end;
    };

    // At the start, and when this node has owned that it was set back. `run` was not used before.
    void begin_run(std::uint64_t run, std::uint64_t life, const Mark& start);
    // False: nothing may be sent yet, because the start of this run is not durable.
    bool stamp(const NodeId& to, const Core& core, proto::Standing* out);
    // Unless it is kNothing, the message must not reach the core.
    Finding hear(const NodeId& from, const proto::Standing& theirs, const Core& core);

    // The peer has heard how far this node has come.
    [[nodiscard]] bool is_told(const NodeId& peer, const Core& core) const;
    // This node has committed entries that it did not have when it last agreed with the peer.
    [[nodiscard]] bool has_gone_on(const NodeId& peer, const Core& core) const;

    void remember(const NodeId& peer, const proto::Heard& heard) { peers_[peer].heard = heard; }
    void set_parted(const NodeId& peer, bool is_parted);
    [[nodiscard]] const std::map<NodeId, Peer>& peers() const { return peers_; }
    [[nodiscard]] std::uint64_t life() const { return life_; }
    // Grows when something was heard that should outlast a restart.
    [[nodiscard]] std::uint64_t changes() const { return changes_; }

  private:
    [[nodiscard]] bool shows_own_past(const proto::Heard& ours, const Peer& peer,
                                      const Core& core) const;
    void note(const proto::Standing& theirs, Peer* peer);

    std::uint64_t run_ = 0;
    std::uint64_t life_ = 0;
    Mark start_;
    std::map<NodeId, Peer> peers_;
    std::uint64_t changes_ = 0;
};

}  // namespace hamster::raft
