// Collects the uses of lasting keys on this node, and writes them to the metadata in the background
// (docs/adr/0073). It writes seldom. Credentials writes a first use at once.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "jobs/runner.h"
#include "meta/group.h"

namespace hamster::admin {

class KeyUses {
  public:
    using Use = proto::NoteKeyUses::Use;

    // `metadata` outlives it.
    explicit KeyUses(meta::Group* metadata) : metadata_(metadata) {}

    // A loop need tell of a key only once while this stays the same. Any thread.
    [[nodiscard]] std::uint64_t round() const { return round_.load(std::memory_order_relaxed); }
    // False: too many wait. Any thread.
    bool note(Use use);

    // These two on the control loop.
    void start(jobs::Group* chores);
    // Before the node stops. It does not wait long for a leader.
    runtime::Task<void> finish(runtime::Clock* clock);

  private:
    jobs::Step write_some();
    // None while the level of the cluster is too low.
    proto::NoteKeyUses next_batch();

    meta::Group* metadata_;
    std::shared_ptr<jobs::Job> job_;
    std::atomic<std::uint64_t> round_ = 0;
    std::mutex mutex_;  // for waiting_
    std::map<std::string, Use> waiting_;
};

}  // namespace hamster::admin
