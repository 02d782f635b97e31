// Linearizable reads: rows that hold everything that was acknowledged before the call. A replica
// that cannot confirm this with the leader, or is in doubt, answers with an error. Control loop;
// view() on any loop.
#pragma once

#include "meta/replica/active_store.h"
#include "meta/replica/damage_handler.h"

namespace hamster::meta {

class ConfirmedReader {
  public:
    ConfirmedReader(ReplicaContext* context, const StoreState* state, const ActiveStore* store,
                    DamageHandler* damage)
        : context_(context), state_(state), store_(store), damage_(damage) {}

    // As Group's.
    runtime::Task<Result<View>> view();
    runtime::Task<Result<SharedRows>> confirmed_rows();
    // At the start of a lone voter: waits until everything in its log is applied.
    runtime::Task<Result<void>> catch_up_alone();

  private:
    ReplicaContext* context_;
    const StoreState* state_;
    const ActiveStore* store_;
    DamageHandler* damage_;
};

}  // namespace hamster::meta
