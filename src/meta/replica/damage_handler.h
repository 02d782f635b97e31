// Decides what happens when the store of a replica fails, is damaged, or differs from the others.
// Where other nodes vote, the replica is in doubt until it has got their rows, and the file
// `in-doubt` keeps it so over a restart. A node that votes alone marks its store as suspect, and
// the next start checks all of it. docs/adr/0022 says why this is safe. Control loop.
#pragma once

#include <string>
#include <string_view>

#include "meta/replica/active_store.h"
#include "meta/replica/snapshot_sender.h"

namespace hamster::meta {

class DamageHandler {
  public:
    DamageHandler(ReplicaContext* context, StoreState* state, const ActiveStore* store,
                  SnapshotSender* sender)
        : context_(context), state_(state), store_(store), sender_(sender) {}

    // At the start: the store is a stand-in for one that has `damage`.
    void begin_without_rows(const Error& damage);
    // At the start: the last run ended in doubt.
    runtime::Task<void> recall_doubt();
    // At the start: the doubt ends without new rows, because nobody else votes any more.
    runtime::Task<Result<void>> give_up_doubt();
    runtime::Task<Result<void>> remove_doubt_file();

    // These two as Replica's.
    void doubt(raft::LogIndex index);
    [[nodiscard]] std::string_view reason_for_doubt() const;

    // A write to the store has failed.
    void fail_store(const Error& error);
    // A flush has failed, and the store stays in use.
    void fail_flush(const Error& error);
    // Begins to doubt a damaged store. False: it is not damaged, or nobody else votes.
    bool gives_up_store(const Error& error);
    // A read has met damage. The other rows are served until a whole snapshot is here.
    [[nodiscard]] bool awaits_whole_rows() const;
    // Called often. A leader that awaits whole rows hands over, since only a leader sends them.
    void review_lead();

    // If `error` may come from the disk, the next start reads all of the store.
    void suspect_store(const Error& error);
    runtime::Task<void> note_suspicion();

  private:
    void begin_doubt(Doubt cause);
    runtime::Task<void> write_doubt_file(Doubt cause);

    ReplicaContext* context_;
    StoreState* state_;
    const ActiveStore* store_;
    SnapshotSender* sender_;
    base::Term led_term_;
    runtime::Time next_review_;     // at the earliest
    std::uint32_t hand_overs_ = 0;  // for this damage
};

}  // namespace hamster::meta
