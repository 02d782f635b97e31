// Decides when a replica writes a checkpoint (recovery/checkpoints.h), and how
// much of the log must stay for the checkpoints. Only a sound store gets one. Also writes the
// backups that the operator asks for, which always have the rows. Control loop.
#pragma once

#include <optional>
#include <string>

#include "meta/recovery/checkpoints.h"
#include "meta/replica/confirmed_reader.h"
#include "meta/replica/damage_handler.h"

namespace hamster::meta {

class Checkpointer {
  public:
    struct Parts {
        const StoreState* state;
        const ActiveStore* store;
        DamageHandler* damage;
        ConfirmedReader* reader;
    };
    Checkpointer(ReplicaContext* context, Parts parts);

    // At the start: finds the checkpoints that are there.
    runtime::Task<void> open(raft::Log* log);
    // The disk is nearly full, and a flush would free space: then no checkpoint is to begin.
    [[nodiscard]] bool needs_flush() const;
    // Begins one if it is due. `stamp_ms`: cluster time of the last applied entry.
    void maybe_checkpoint(std::uint64_t stamp_ms);
    // Writes one that has all that is applied now, if this replica keeps any. A failure is logged.
    runtime::Task<void> write_now(std::uint64_t stamp_ms, const std::atomic<bool>* is_over);
    // As Replica::damaged_checkpoints().
    runtime::Task<std::vector<std::string>> find_damaged(const std::atomic<bool>* is_over);
    // The log must keep what follows this entry. nullopt: it is not kept for checkpoints.
    runtime::Task<std::optional<raft::Tail>> log_to_keep(raft::Tail flushed);
    // Gives up checkpoints as far as a nearly full disk needs the space.
    runtime::Task<void> make_room();
    // A snapshot takes the place of the store.
    runtime::Task<void> note_new_rows();
    // These three as Replica's.
    void replace_checkpoint(const std::string& path, std::uint64_t stamp_ms);
    bool can_rebuild_store(std::uint64_t stamp_ms);
    runtime::Task<Result<CheckpointInfo>> back_up(std::string path);

  private:
    [[nodiscard]] bool are_wanted() const;
    [[nodiscard]] bool may_checkpoint() const;
    runtime::Task<void> checkpoint(Result<OutgoingSnapshot> from, std::shared_ptr<kv::Store> store,
                                   std::string dir);
    runtime::Task<Result<CheckpointInfo>> write_backup(std::string path);

    ReplicaContext* context_;
    Parts parts_;
    std::optional<Checkpoints> checkpoints_;  // nullopt: the options ask for none
};

}  // namespace hamster::meta
