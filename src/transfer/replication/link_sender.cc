#include "transfer/replication/link_sender.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/encoding.h"
#include "base/log.h"
#include "crypto/digest.h"
#include "meta/schema/origin.h"
#include "meta/schema/replication.h"
#include "transfer/remotes.h"

namespace hamster::transfer {

namespace {

// Keys with a task, for each that is being sent: the others wait for their settlement.
constexpr std::size_t kKeysOfSendingPlace = 4;
// While the remote answers greetings, one bad key must not make the others wait for long.
constexpr std::uint32_t kMostFailedSendsCounted = 4;

// A sweep finds the newest version of a key first, and other stores order by arrival.
bool waits_for_sweep(const proto::Link& link, const Destination& destination,
                     const std::string& key) {
    return !destination.is_hamster() && link.sweep() != proto::Link::NO_SWEEP &&
           key >= link.swept_key();
}

proto::SettleCopies::Item settlement_of(const meta::OwedEntry& entry) {
    proto::SettleCopies::Item item;
    item.set_key(entry.key);
    item.set_place(entry.place);
    item.set_ticket(entry.owed.ticket());
    item.set_changes(entry.owed.changes());
    return item;
}

}  // namespace

LinkSender::LinkSender(const Context* context, runtime::Gate* gate, const proto::Link& link,
                       proto::Remote remote, std::shared_ptr<Throttle> throttle, Meet meet)
    : context_(context),
      gate_(gate),
      remote_(std::move(remote)),
      throttle_(std::move(throttle)),
      meet_(std::move(meet)),
      parts_{.context = context,
             .throttle = throttle_.get(),
             .link = link.number(),
             .bucket = base::BucketId::from_bytes(link.bucket_id()).value_or(base::BucketId{}),
             .remote_bucket = link.remote_bucket()},
      meet_at_(in_ms(0)),
      sending_(context->options.parallel),
      walk_again_at_(meet_at_),
      retry_at_(meet_at_),
      error_(link.error()) {
    remote_.clear_bytes_per_s();
}

bool LinkSender::serves(proto::Remote remote) const {
    remote.clear_bytes_per_s();
    return remote.SerializeAsString() == remote_.SerializeAsString();
}

void LinkSender::close() {
    if (std::exchange(is_closed_, true)) return;
    if (client_ != nullptr) client_->abort();
    met_.notify_all();
}

runtime::Task<void> LinkSender::run_counted(std::shared_ptr<LinkSender> self,
                                            runtime::Task<void> task) {
    co_await runtime::yield();
    co_await std::move(task);
    --self->tasks_;
}

void LinkSender::start(const char* name, runtime::Task<void> task) {
    ++tasks_;
    runtime::spawn(context_->world->executor, *gate_, name,
                   run_counted(shared_from_this(), std::move(task)));
}

runtime::Time LinkSender::in_ms(std::uint64_t ms) const {
    return context_->world->clock.now() + std::chrono::milliseconds(ms);
}

std::optional<proto::Link> LinkSender::link_in(const meta::View& view) const {
    return meta::link_numbered(view, parts_.link).value_or(std::nullopt);
}

void LinkSender::look(const meta::View& view, const proto::Link& link) {
    if (!goes_on()) return;
    if (link.sweep() != proto::Link::NO_SWEEP && !std::exchange(is_sweeping_, true)) {
        start("sweep a link", sweep());
    }
    if (has_come(meet_at_) && !std::exchange(is_meeting_, true)) start("meet a remote", meet());
    if (destination_ == nullptr) return;
    if (taken_.failed >= retries_to_ && has_come(retry_at_)) {
        taken_.failed = 0;
        retries_to_ = link.tickets();
        retry_at_ = in_ms(context_->options.retry_failed_every_ms);
        has_left_some_ = true;  // costs little, and no row is overlooked for good
    }
    const bool is_at_end = take_lane(view, link, meta::Lane::kWaiting);
    const bool waits = link.owed() > link.failed();
    if (!waits) {
        has_left_some_ = false;
        walks_in_vain_ = 0;
        if (keys_.empty()) note_error({});
    } else if (is_at_end && (has_left_some_ || keys_.empty()) && has_come(walk_again_at_)) {
        has_left_some_ = false;
        taken_.waiting = 0;
        walk_again_at_ = in_ms(context_->retry_ms(++walks_in_vain_));
        take_lane(view, link, meta::Lane::kWaiting);
    }
    take_lane(view, link, meta::Lane::kFailed);
}

runtime::Task<void> LinkSender::sweep() {
    while (goes_on()) {
        const auto link = link_in(context_->metadata->here());
        if (!link || link->sweep() == proto::Link::NO_SWEEP) break;
        proto::Command command;
        command.mutable_sweep_link()->set_link(parts_.link);
        command.mutable_sweep_link()->set_limit(static_cast<std::uint32_t>(
            std::min<std::size_t>(context_->options.page_size, meta::kMaxSwept)));
        const runtime::Time began = in_ms(0);
        const auto answer = co_await context_->metadata->propose(std::move(command));
        if (!answer || answer->status() != proto::Answer::OK) break;  // until the next look
        take_turns();
        // Clients get at least half of the time.
        const auto took_ms = static_cast<std::uint64_t>((in_ms(0) - began).count() / 1000);
        const bool yields = context_->is_overloaded && context_->is_overloaded();
        const std::uint64_t rest_ms =
            yields ? Throttle::kYieldMs : std::min(took_ms, Throttle::kYieldMs);
        co_await context_->pause(rest_ms);
    }
    is_sweeping_ = false;
    walks_in_vain_ = 0;
    walk_again_at_ = in_ms(0);
}

runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>> LinkSender::greet() {
    if (!goes_on()) co_return std::unexpected(s3client::Failure{});
    if (!meet_ && client_ == nullptr) {
        auto client = client_for(*context_, remote_);
        if (!client)
            co_return std::unexpected(s3client::Failure{.message = client.error().context});
        client_ = std::move(*client);
        parts_.client = client_.get();
    }
    auto meeting = meet_ ? meet_() : meet_destination(parts_);
    auto met = co_await std::move(meeting);
    if (!met) co_return met;
    const auto noted = co_await note_epoch((*met)->epoch());
    if (!noted) co_return std::unexpected(s3client::Failure{.message = noted.error().context});
    co_return met;
}

// Before anything is sent: else a version could count as copied to a bucket that nobody knows.
runtime::Task<Result<void>> LinkSender::note_epoch(std::string of_destination) {
    const auto view = co_await context_->metadata->view();
    if (!view) co_return std::unexpected(view.error());
    CO_TRY_ASSIGN(const proto::Recoveries recoveries, view->recoveries());
    const auto link = link_in(*view);
    if (!link) co_return fail(Code::kNotFound, "the link has gone");
    if (destination_ == nullptr) tried_to_ = std::max(tried_to_, link->tickets());
    const std::string all =
        fmt::format("{}\n{}\n{}", remote_.url(), recoveries.all_size(), of_destination);
    const std::string epoch = base::hex_encode(base::as_bytes(crypto::sha256(base::as_bytes(all))));
    if (epoch == link->epoch()) co_return Result<void>{};
    proto::Command command;
    command.mutable_settle_copies()->set_link(parts_.link);
    command.mutable_settle_copies()->set_epoch(epoch);
    const auto answer = co_await context_->metadata->propose(std::move(command));
    if (!answer) co_return std::unexpected(answer.error());
    if (answer->status() != proto::Answer::OK) co_return fail(Code::kNotFound, "the link has gone");
    co_return Result<void>{};
}

runtime::Task<void> LinkSender::meet() {
    auto met = co_await greet();
    is_meeting_ = false;
    if (!goes_on()) co_return;
    if (!met) {
        destination_.reset();
        meet_at_ = in_ms(context_->retry_ms(++failed_meetings_));
        note_error(met.error().text());
        co_return;
    }
    if (std::exchange(failed_meetings_, 0) > 0) {  // an outage has ended: the oldest ones first
        taken_.waiting = 0;
        walks_in_vain_ = 0;
        walk_again_at_ = in_ms(0);
    }
    destination_ = std::move(*met);
    meet_at_ = in_ms(context_->options.greet_every_ms);
    met_.notify_all();
    take_turns();
}

void LinkSender::note_error(std::string error) {
    if (error == error_ || !goes_on() || !context_->leads()) return;
    if (error.empty()) {
        LOG_INFO("transfer", "replication to {}/{} goes on", remote_.name(), parts_.remote_bucket);
    } else {
        LOG_WARN("transfer", "replication to {}/{} waits: {}", remote_.name(), parts_.remote_bucket,
                 error);
    }
    error_ = std::move(error);
    is_error_noted_ = false;
    start_settling();
}

void LinkSender::take_turns() {
    if (!goes_on() || destination_ == nullptr) return;
    const meta::View view = context_->metadata->here();
    if (const auto link = link_in(view)) {
        take_lane(view, *link, meta::Lane::kWaiting);
        take_lane(view, *link, meta::Lane::kFailed);
    }
}

// True: it has come to the end.
bool LinkSender::take_lane(const meta::View& view, const proto::Link& link, meta::Lane lane) {
    const bool retries = lane == meta::Lane::kFailed;
    std::uint64_t& taken = retries ? taken_.failed : taken_.waiting;
    const std::size_t parallel = context_->options.parallel;
    // Those that have failed leave room for the others.
    const std::size_t most =
        retries ? parallel
                : std::min<std::size_t>(parallel * kKeysOfSendingPlace, meta::kMaxSettled);
    for (std::size_t read = 0; keys_.size() < most && read < context_->options.page_size;) {
        if (retries && taken >= retries_to_) return true;
        const std::size_t room = most - keys_.size();
        const auto entries = meta::owed_in_turn(view, link, lane, taken, room);
        if (!entries) return false;
        for (const meta::OwedEntry& entry : *entries) {
            if (retries && entry.owed.ticket() > retries_to_) {
                taken = retries_to_;
                return true;
            }
            taken = entry.owed.ticket();
            if (waits_for_sweep(link, *destination_, entry.key)) {
                has_left_some_ = true;
            } else if (keys_.insert_or_assign(entry.key, true).second) {
                start("replicate a key", send_key(entry.key));
            }
        }
        if (entries->size() < room) {
            if (retries) taken = retries_to_;
            return true;
        }
        read += room;
    }
    return false;
}

runtime::Task<void> LinkSender::send_key(std::string key) {
    KeyWalk walk{.key = std::move(key)};
    while (goes_on() && !walk.has_ended) {
        co_await sending_.acquire(1);
        std::optional<Item> item = co_await send_next(&walk);
        sending_.release(1);
        if (!item) continue;
        walk.last = *item;
        co_await settle(std::move(*item));
    }
    keys_.erase(walk.key);
    take_turns();
}

runtime::Task<std::optional<LinkSender::Item>> LinkSender::send_next(KeyWalk* walk) {
    while (goes_on() && destination_ == nullptr) co_await met_.wait();
    if (!goes_on()) co_return std::nullopt;
    std::shared_ptr<Destination> destination = destination_;
    if (std::exchange(keys_[walk->key], false)) walk->from.clear();
    const auto leave_behind = [this, walk] {
        has_left_some_ = true;
        walk->has_ended = true;
        return std::nullopt;
    };
    Item item;
    std::optional<Shipment> shipment;
    {  // no view is held while a body travels
        const auto view = co_await context_->metadata->view();
        if (!view || !goes_on()) co_return leave_behind();
        const auto link = link_in(*view);
        if (!link || waits_for_sweep(*link, *destination, walk->key)) co_return leave_behind();
        const auto next = next_owed(*view, parts_.link, walk->key, walk->from, taken_);
        if (!next) co_return leave_behind();
        const std::optional<meta::OwedEntry>& entry = next->entry;
        if (!entry) {
            walk->from = next->goes_on;
            walk->has_ended = next->goes_on.empty() && !keys_[walk->key];
            co_return std::nullopt;
        }
        item = settlement_of(*entry);
        walk->from = item.place();
        if (item.ticket() == walk->last.ticket() && item.changes() == walk->last.changes()) {
            tried_to_ = std::max(tried_to_, item.ticket());  // its settlement has changed nothing
            co_return leave_behind();
        }
        auto read = shipment_for(*view, *link, *entry, tried_to_, context_->cluster);
        if (!read && read.error().code != Code::kCorrupt) co_return leave_behind();
        if (!read) {
            item.set_outcome(proto::SettleCopies::FAILED);
            item.set_failure(read.error().context);
            co_return item;
        }
        shipment = std::move(*read);
    }
    if (!shipment) {
        item.set_outcome(proto::SettleCopies::DROPPED);
        co_return item;
    }
    auto sent = co_await deliver(std::move(destination), std::move(*shipment), std::move(item));
    if (!sent) co_return leave_behind();
    co_return sent;
}

runtime::Task<std::optional<LinkSender::Item>> LinkSender::deliver(
    std::shared_ptr<Destination> destination, Shipment shipment, Item item) {
    if (shipment.version.encryption().kind() == proto::Encryption::CLIENT) {
        item.set_outcome(proto::SettleCopies::FAILED);
        item.set_failure("it is encrypted with a key that only its client has (SSE-C)");
        co_return item;
    }
    auto arrival = co_await destination->send(std::move(shipment));
    if (!arrival) {
        tried_to_ = std::max(tried_to_, item.ticket());
        if (destination == destination_) {
            destination_.reset();
            failed_sends_ = std::min(failed_sends_ + 1, kMostFailedSendsCounted);
            meet_at_ = in_ms(context_->retry_ms(failed_sends_));
            note_error(arrival.error().text());
        }
        co_return std::nullopt;
    }
    if (arrival->remote_version.size() > meta::kMaxOriginVersionBytes) {
        arrival->refusal = "the remote has given it a version id that is too long";
    }
    if (!arrival->refusal.empty()) {
        tried_to_ = std::max(tried_to_, item.ticket());
        item.set_outcome(proto::SettleCopies::FAILED);
        item.set_failure(arrival->refusal.substr(0, meta::kMaxFailureBytes));
        co_return item;
    }
    if (destination == destination_) {
        failed_sends_ = 0;
        note_error({});
    }
    item.set_remote_version(std::move(arrival->remote_version));
    co_return item;
}

runtime::Task<void> LinkSender::settle(Item item) {
    unsettled_.push_back(std::move(item));
    const std::uint64_t number = ++items_given_;
    start_settling();
    while (items_settled_ < number) co_await settled_.wait();
}

void LinkSender::start_settling() {
    if (!std::exchange(is_settling_, true)) start("settle copies", settle_all());
}

// One command at a time, with all that has come meanwhile. To apply it twice does no harm.
runtime::Task<void> LinkSender::settle_all() {
    while (!unsettled_.empty() || !is_error_noted_) {
        proto::Command command;
        proto::SettleCopies& copies = *command.mutable_settle_copies();
        copies.set_link(parts_.link);
        for (Item& item : std::exchange(unsettled_, {})) *copies.add_items() = std::move(item);
        if (!std::exchange(is_error_noted_, true)) copies.set_error(error_);
        const std::uint64_t given = items_given_;
        for (std::uint32_t failures = 1;; ++failures) {
            const auto answer = co_await context_->metadata->propose(command);
            if (answer || !goes_on()) break;
            co_await context_->pause(
                context_->retry_ms(std::min(failures, kMostFailedSendsCounted)));
            if (!goes_on()) break;
        }
        items_settled_ = given;
        settled_.notify_all();
    }
    is_settling_ = false;
}

}  // namespace hamster::transfer
