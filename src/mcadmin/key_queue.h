// Derives the keys of encrypted bodies, one at a time for the whole node: each takes 64 MiB.
// Control loop.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>

#include "base/ids.h"
#include "crypto/password_box.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::mcadmin {

class KeyQueue {
  public:
    static constexpr std::size_t kMostOfOneUser = 16;  // Terraform sends ten at once
    // Some seconds of work. Others cannot keep root out.
    static constexpr std::size_t kMostWithoutRoot = 48;

    // `pool` outlives it.
    explicit KeyQueue(runtime::BlockingPool* pool) : pool_(pool) {}

    // nullopt: too many wait, or memory is short.
    runtime::Task<std::optional<crypto::BoxKey>> derive(base::UserId user, std::string password,
                                                        crypto::BoxRecipe recipe);

  private:
    runtime::BlockingPool* pool_;
    runtime::Semaphore turn_{1};
    std::multiset<base::UserId> waiting_;  // with the one whose turn it is
};

}  // namespace hamster::mcadmin
