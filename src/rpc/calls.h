// The calls of one connection that have no answer yet. Each is answered exactly once. One loop.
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
#include "base/parcel.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::rpc {

class Calls {
  public:
    struct Pending {
        runtime::Time deadline;
        std::optional<Result<base::Parcel>> answer;
        runtime::Event answered;
    };
    using PendingPtr = std::shared_ptr<Pending>;

    // One that was never sent.
    static PendingPtr refused(Error error);
    static runtime::Task<Result<base::Parcel>> wait_for(PendingPtr pending);
    // Where answers have no body.
    static runtime::Task<Result<std::string>> wait_for_head(PendingPtr pending);

    // It gets next_id().
    PendingPtr add(runtime::Time deadline);
    // A call that is not known any more was answered by its deadline.
    void settle(std::uint64_t id, Result<base::Parcel> answer);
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
