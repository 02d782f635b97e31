// How a node stops without failing the requests of other nodes. It tells each of them that it
// stops. They send it no new body if they have another place, and answer whether a running request
// still needs it. Only they know that: a slow upload may not have sent its first slice yet. Control
// loop.
#pragma once

#include <map>

#include "objects/local_node.h"
#include "objects/peers/peer_health.h"
#include "objects/peers/shard_server.h"

namespace hamster::objects {

class Departure {
  public:
    Departure(LocalNode* node, PeerHealth* health, const ShardServer* server)
        : node_(node), health_(health), server_(server) {}

    // Until no other node needs this one, `limit` at most. False: one still does.
    runtime::Task<bool> run(runtime::Micros limit);

  private:
    struct Other {
        enum class Word { kAwaited, kNone, kNeedsIt, kLetsGo };
        Word word = Word::kAwaited;  // kNone: out of reach, or of an older release
        bool is_asked = false;
    };

    runtime::Task<void> ask(base::NodeId node);
    [[nodiscard]] bool waits_for(const base::NodeId& node, runtime::Micros waited) const;

    LocalNode* node_;
    PeerHealth* health_;
    const ShardServer* server_;
    std::map<base::NodeId, Other> others_;
};

}  // namespace hamster::objects
