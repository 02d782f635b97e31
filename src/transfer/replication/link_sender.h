// Sends what one link owes (docs/adr/0053). It has no task while there is nothing to do. The loop
// of the context.
//
// While the connection is up, each key that the queue gives gets a task. That task sends the
// versions of its key, oldest first, each after the one before is settled.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "transfer/replication/link_connection.h"
#include "transfer/replication/link_queue.h"
#include "transfer/replication/link_settlement.h"

namespace hamster::transfer {

class LinkSender {
  public:
    // `context`, `job` and `pace` outlive it.
    LinkSender(const Context* context, jobs::Job* job, const proto::Link& link,
               proto::Remote remote, jobs::Pace* pace, LinkConnection::Open open);

    // Starts what is due, and tells the job how the link stands. Call it also when `link` changes.
    jobs::Next step(const meta::View& view, const proto::Link& link);
    // Once the job does not go on. Breaks off the requests; what has arrived is still settled.
    runtime::Task<void> stop();

  private:
    using Item = LinkSettlement::Item;
    // Where the task of a key stands.
    struct KeyTask {
        enum class State : std::uint8_t { kSending, kFinished, kSkipped };
        std::string key = {};
        std::string from = {};  // a place
        Item last = {};         // that it has settled
        State state = State::kSending;
    };

    [[nodiscard]] std::optional<proto::Link> link_in(const meta::View& view) const;
    jobs::Next report(const proto::Link& link);
    [[nodiscard]] std::string waits_for(const proto::Link& link) const;
    [[nodiscard]] runtime::Micros rest(const proto::Link& link) const;
    void set_error(std::string error);

    runtime::Task<void> sweep();
    runtime::Task<void> connect();
    void start_keys(LinkQueue::Keys keys);
    void start_next_keys();
    runtime::Task<void> send_key(std::string key);
    // These two answer what is to be settled, if anything.
    runtime::Task<std::optional<Item>> send_next(KeyTask* task);
    runtime::Task<std::optional<Item>> deliver(std::shared_ptr<Destination> destination,
                                               Shipment shipment, Item item);

    const Context* context_;
    jobs::Job* job_;
    std::uint64_t link_;
    Throttle throttle_;
    LinkConnection connection_;
    LinkQueue queue_;
    LinkSettlement settlement_;
    runtime::Semaphore sending_;
    std::string error_;            // as in proto::Link
    std::uint64_t copied_before_;  // Link.copied when it last had caught up
    std::uint64_t pages_swept_ = 0;
    std::uint64_t work_reported_ = 0;
    runtime::Gate sweep_;  // one task at most
    runtime::Gate tasks_;
};

}  // namespace hamster::transfer
