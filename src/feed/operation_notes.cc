#include "feed/operation_notes.h"

#include <chrono>
#include <utility>

#include "base/log.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/level.h"

namespace hamster::feed {

using runtime::Task;

Task<void> OperationNotes::note(proto::Caller caller, std::string subject) {
    constexpr std::uint64_t kLookEveryMs = 5;
    if (context_->metadata->level() < meta::kHasFeedFrom) co_return;
    if (context_->is_stopping || waiting_ == kMostWaiting) {
        LOG_WARN("feed", "the operation {} gets no record in the feed", caller.operation());
        co_return;
    }
    proto::Command command;
    *command.mutable_caller() = std::move(caller);
    command.mutable_note_operation()->set_subject(std::move(subject));
    const auto is_done = std::make_shared<bool>(false);
    ++waiting_;
    runtime::spawn(context_->control->executor, *context_->gate, "note an operation",
                   commit(std::move(command), is_done));
    for (std::uint64_t waited_ms = 0; !*is_done && waited_ms < kWaitMs; waited_ms += kLookEveryMs) {
        co_await context_->control->clock.sleep(std::chrono::milliseconds(kLookEveryMs));
    }
}

// Under one request id, so that it leaves one record however often it is proposed.
Task<void> OperationNotes::commit(proto::Command command, std::shared_ptr<bool> is_done) {
    meta::Replica* const metadata = context_->metadata;
    for (bool goes_on = true; goes_on;) {
        if (command.request_id().empty()) {
            const base::RequestId id = meta::mint_request_id(
                metadata->stamp_now(), context_->control->random.id<base::RequestId>());
            command.set_request_id(std::string(id.view()));
        }
        proto::Command copy = command;
        const auto answer = co_await metadata->propose(std::move(copy));
        if (answer && answer->status() != proto::Answer::REQUEST_EXPIRED) break;
        if (answer) command.clear_request_id();
        goes_on = co_await context_->pause(context_->options.look_every_ms);
        if (!goes_on) {
            LOG_WARN("feed", "the operation {} may have no record in the feed",
                     command.caller().operation());
        }
    }
    --waiting_;
    *is_done = true;
}

}  // namespace hamster::feed
