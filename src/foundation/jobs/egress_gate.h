// The egress gate: one switch for everything that a store sends to other systems, namely replicas,
// messages to a second site (its read-only replica), events, audit files and the requests of
// imports. While it is closed, lifecycle expiry and the deletion of orphaned shards wait too.
//
// The gate is closed while a node runs from a copy of a data directory, so that a clone or a
// restored backup cannot act as the original (docs/adr/0069). The operator opens it with `hamster
// confirm-move`. Once open, it stays open until the node stops. Senders must check it themselves.
// May be used from any event loop.
#pragma once

#include <atomic>

#include "base/result.h"
#include "jobs/job.h"

namespace hamster::jobs {

class EgressGate {
  public:
    void open() { is_open_ = true; }
    [[nodiscard]] bool is_open() const { return is_open_; }

  private:
    std::atomic<bool> is_open_ = false;
};

// A null gate counts as open. Components that run without a node have none.
inline bool is_egress_closed(const EgressGate* egress_gate) {
    return egress_gate != nullptr && !egress_gate->is_open();
}

// What a job's step returns if it has something to send while the gate is closed.
inline Next waits_for_egress_gate() { return Next::waits_for("`hamster confirm-move`"); }

// Fails with kPrecondition if the gate is closed. Check this before creating a client for another
// system.
inline Result<void> check_egress_gate(const EgressGate* egress_gate) {
    if (!is_egress_closed(egress_gate)) return {};
    return fail(Code::kPrecondition,
                "this store runs from a copy of its data directory, and sends nothing out. If it "
                "takes the place of the original, run `hamster confirm-move`");
}

}  // namespace hamster::jobs
