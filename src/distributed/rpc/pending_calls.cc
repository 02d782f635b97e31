#include "rpc/pending_calls.h"

#include <fmt/format.h>

#include "base/assert.h"

namespace hamster::rpc {

PendingCalls::PendingPtr PendingCalls::refused(Error error) {
    auto pending = std::make_shared<Pending>();
    pending->answer = std::unexpected(std::move(error));
    pending->answered.set();
    return pending;
}

runtime::Task<Result<base::SplitMessage>> PendingCalls::wait_for(PendingPtr pending) {
    co_await pending->answered.wait();
    HAMSTER_ASSERT(pending->answer.has_value());
    co_return std::move(*pending->answer);
}

runtime::Task<Result<std::string>> PendingCalls::wait_for_head(PendingPtr pending) {
    CO_TRY_ASSIGN(auto answer, co_await wait_for(std::move(pending)));
    co_return std::move(answer.head);
}

PendingCalls::PendingPtr PendingCalls::add(runtime::Time deadline) {
    auto pending = std::make_shared<Pending>();
    pending->deadline = deadline;
    pending_.emplace(next_id_, pending);
    deadlines_.emplace(deadline, next_id_++);
    return pending;
}

void PendingCalls::settle(std::uint64_t id, Result<base::SplitMessage> answer) {
    const auto at = pending_.find(id);
    if (at == pending_.end()) return;
    const PendingPtr pending = std::move(at->second);
    pending_.erase(at);
    deadlines_.erase({pending->deadline, id});
    HAMSTER_ASSERT(!pending->answer.has_value(), id);
    pending->answer = std::move(answer);
    pending->answered.set();
}

void PendingCalls::expire(runtime::Time now, const base::NodeId& peer) {
    while (first_deadline() <= now) {
        settle(deadlines_.begin()->second,
               fail(Code::kTimeout, fmt::format("no answer of node {} in time", peer.hex())));
    }
}

void PendingCalls::fail_all(const Error& error) {
    while (!pending_.empty()) settle(pending_.begin()->first, std::unexpected(error));
}

}  // namespace hamster::rpc
