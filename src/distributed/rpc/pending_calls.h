// The table of outstanding requests of one RPC connection (connection.h). It assigns the call ids,
// matches responses to the callers that wait for them, and enforces the deadlines. Every call
// completes exactly once: with its response, with a timeout, or with the error that ended the
// connection. Use it from one event loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/ids.h"
#include "base/split_message.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::rpc {

class PendingCalls {
  public:
    struct Pending {
        runtime::Time deadline;
        std::optional<Result<base::SplitMessage>> answer;
        runtime::Event answered;
    };
    using PendingPtr = std::shared_ptr<Pending>;

    // Returns a call that has already failed with `error`, for a request that was never sent.
    static PendingPtr refused(Error error);
    static runtime::Task<Result<base::SplitMessage>> wait_for(PendingPtr pending);
    // For connections without shard data, whose responses have no body: returns only the head.
    static runtime::Task<Result<std::string>> wait_for_head(PendingPtr pending);

    // Registers a call under the id next_id().
    PendingPtr add(runtime::Time deadline);
    // Completes a call. An unknown id is ignored, because that call has already timed out.
    void settle(std::uint64_t id, Result<base::SplitMessage> answer);
    // Fails the overdue calls with kTimeout. `peer` is named in the error.
    void expire(runtime::Time now, const base::NodeId& peer);
    void fail_all(const Error& error);

    [[nodiscard]] std::uint64_t next_id() const { return next_id_; }
    [[nodiscard]] std::size_t size() const { return pending_.size(); }
    [[nodiscard]] bool contains(std::uint64_t id) const { return pending_.contains(id); }
    [[nodiscard]] runtime::Time first_deadline() const {
        return deadlines_.empty() ? runtime::Time::never() : deadlines_.begin()->first;
    }

  private:
    std::uint64_t next_id_ = 1;
    std::map<std::uint64_t, PendingPtr> pending_;
    std::set<std::pair<runtime::Time, std::uint64_t>> deadlines_;
};

}  // namespace hamster::rpc
