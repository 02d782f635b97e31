// Sends what one link owes (docs/adr/0053). It has no task while there is nothing to do. The loop
// of the context.
//
// It walks along the turns of the link, and starts one task for each key that it meets. That task
// sends the versions of its key, oldest first, each after the one before is settled. So nothing is
// sent twice at a time, and a key that is large or stuck takes one place only. A key that meets a
// failure is left behind, and is tried again when the walk has come to the end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/sync.h"
#include "transfer/replication/shipments.h"

namespace hamster::transfer {

class LinkSender : public std::enable_shared_from_this<LinkSender> {
  public:
    using Meet = std::function<runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>>()>;

    // Its tasks run in `gate`, and keep it alive. Without `meet` it asks the remote by a client.
    LinkSender(const Context* context, runtime::Gate* gate, const proto::Link& link,
               proto::Remote remote, std::shared_ptr<Throttle> throttle, Meet meet = {});

    // Whether it is the remote that it was made for, whatever its rate.
    [[nodiscard]] bool serves(proto::Remote remote) const;
    // Starts what is due. Every Options::look_every_ms.
    void look(const meta::View& view, const proto::Link& link);
    // Breaks off its requests. What has arrived is still settled.
    void close();
    [[nodiscard]] bool has_ended() const { return is_closed_ && tasks_ == 0; }

  private:
    using Item = proto::SettleCopies::Item;
    // Where the task of a key stands.
    struct KeyWalk {
        std::string key = {};
        std::string from = {};  // a place
        Item last = {};         // that it has settled
        bool has_ended = false;
    };

    static runtime::Task<void> run_counted(std::shared_ptr<LinkSender> self,
                                           runtime::Task<void> task);
    void start(const char* name, runtime::Task<void> task);
    [[nodiscard]] bool goes_on() const { return !is_closed_ && !context_->is_stopping(); }
    [[nodiscard]] runtime::Time in_ms(std::uint64_t ms) const;
    [[nodiscard]] bool has_come(runtime::Time time) const { return time <= in_ms(0); }
    [[nodiscard]] std::optional<proto::Link> link_in(const meta::View& view) const;

    runtime::Task<void> sweep();
    runtime::Task<void> meet();
    runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>> greet();
    runtime::Task<Result<void>> note_epoch(std::string of_destination);
    void note_error(std::string error);

    void take_turns();
    bool take_lane(const meta::View& view, const proto::Link& link, meta::Lane lane);
    runtime::Task<void> send_key(std::string key);
    // These two answer what is to be settled, if anything.
    runtime::Task<std::optional<Item>> send_next(KeyWalk* walk);
    runtime::Task<std::optional<Item>> deliver(std::shared_ptr<Destination> destination,
                                               Shipment shipment, Item item);

    runtime::Task<void> settle(Item item);
    void start_settling();
    runtime::Task<void> settle_all();

    const Context* context_;
    runtime::Gate* gate_;
    proto::Remote remote_;  // without its rate
    std::shared_ptr<Throttle> throttle_;
    Meet meet_;
    std::unique_ptr<s3client::Client> client_;
    LinkParts parts_;
    std::shared_ptr<Destination> destination_;  // null: the remote is to be met
    std::size_t tasks_ = 0;
    bool is_closed_ = false;
    bool is_sweeping_ = false;

    bool is_meeting_ = false;
    runtime::Time meet_at_;
    std::uint32_t failed_meetings_ = 0;  // these two in a row
    std::uint32_t failed_sends_ = 0;
    runtime::Signal met_;
    std::uint64_t tried_to_ = 0;  // as in shipment_for()

    TurnsTaken taken_;
    // That have a task. True: the walk has met it again since the task last looked.
    std::map<std::string, bool> keys_;
    runtime::Semaphore sending_;
    bool has_left_some_ = false;  // behind `taken_.waiting`
    std::uint32_t walks_in_vain_ = 0;
    runtime::Time walk_again_at_;
    std::uint64_t retries_to_ = 0;  // the last ticket of this round through the failed lane
    runtime::Time retry_at_;

    std::vector<Item> unsettled_;
    std::uint64_t items_given_ = 0;  // these two so far
    std::uint64_t items_settled_ = 0;
    std::string error_;  // as in proto::Link
    bool is_error_noted_ = true;
    bool is_settling_ = false;
    runtime::Signal settled_;
};

}  // namespace hamster::transfer
