// The store that a replica uses now, the last entry applied to it, and the two small files that
// describe it: `current` (store_dirs.h) and the log's anchor (log_anchor.h). A snapshot can replace
// the store at any co_await; a reader keeps the old one alive for as long as it needs it.
// Control loop; get() and snapshot() on any thread.
#pragma once

#include <memory>
#include <mutex>
#include <string>

#include "kv/store.h"
#include "meta/replica/replica_context.h"
#include "meta/replica/store_dirs.h"
#include "meta/replica/store_state.h"

namespace hamster::meta {

using SharedRows = std::shared_ptr<const kv::Snapshot>;

class ActiveStore {
  public:
    ActiveStore(ReplicaContext* context, const StoreState* state, StoreDir store_dir,
                std::unique_ptr<kv::Store> store);

    [[nodiscard]] std::shared_ptr<kv::Store> get() const;
    [[nodiscard]] SharedRows snapshot() const;
    // That of get(), unless is_installing().
    [[nodiscard]] std::string dir() const { return context_->dir + "/" + store_dir_.store; }
    [[nodiscard]] const raft::Tail& last_applied() const { return last_applied_; }
    void set_last_applied(const raft::Tail& entry) { last_applied_ = entry; }

    // The three steps of installing a snapshot. First: the next start opens the store `name`.
    runtime::Task<Result<void>> begin_install(std::string name);
    // Then `received` is used. Returns the store that was in use.
    std::shared_ptr<kv::Store> replace(std::shared_ptr<kv::Store> received);
    // Last, when the log has been emptied for it.
    runtime::Task<Result<void>> end_install();
    [[nodiscard]] bool is_installing() const { return store_dir_.is_installed; }

    // To be awaited before the log loses anything. Any applied entry will do as the anchor.
    runtime::Task<Result<void>> anchor_log();
    // Removes the directories of all stores but this one and `incoming`, which may be empty.
    runtime::Task<void> remove_others(std::string incoming);

  private:
    ReplicaContext* context_;
    const StoreState* state_;
    StoreDir store_dir_;
    mutable std::mutex mutex_;  // guards the pointer alone
    std::shared_ptr<kv::Store> store_;
    std::weak_ptr<kv::Store> replaced_;  // by a snapshot; readers may still have it
    raft::Tail last_applied_;
    runtime::Semaphore anchoring_{1};  // one task writes the anchor at a time
};

}  // namespace hamster::meta
