#include "mcadmin/key_derivation_queue.h"

#include <utility>

namespace hamster::mcadmin {

runtime::Task<std::optional<crypto::BoxKey>> KeyDerivationQueue::derive(
    base::UserId user, std::string password, crypto::BoxKdfParams recipe) {
    if (waiting_.count(user) >= kMostOfOneUser) co_return std::nullopt;
    if (waiting_.size() >= kMostWithoutRoot && !user.is_zero()) co_return std::nullopt;
    waiting_.insert(user);
    co_await turn_.acquire(1);
    auto work = [password = std::move(password), recipe = std::move(recipe)] {
        return crypto::derive_box_key(password, recipe);
    };
    // Not kComputes: on a small machine, the digests of uploads would queue behind it.
    auto key = co_await runtime::run_blocking(pool_, std::move(work));
    turn_.release(1);
    waiting_.erase(waiting_.find(user));
    co_return key;
}

}  // namespace hamster::mcadmin
