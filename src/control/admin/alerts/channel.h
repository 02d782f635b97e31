// One destination of alerts as one node sees it: its ledger, the policy that decides what it is
// told, and the attempts to deliver, with their retries. The ledger changes only when a message has
// arrived. Use it on the control event loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "admin/alerts/policy.h"
#include "feed/alerts/delivery.h"

namespace hamster::admin {

class AlertChannel {
  public:
    explicit AlertChannel(feed::AlertDestination destination) {
        set_destination(std::move(destination));
    }

    // The id must stay the same.
    void set_destination(feed::AlertDestination destination);
    [[nodiscard]] const feed::AlertDestination& destination() const { return destination_; }
    [[nodiscard]] const proto::AlertLedger& ledger() const { return ledger_; }
    void merge(const proto::AlertLedger& other, std::uint64_t now_ms);
    // Returns whether the entries of the ledger have changed since the last call.
    bool take_change() { return std::exchange(has_changed_, false); }

    void observe(const AlarmObservation& observation, AlertTime now);
    // Call it in place of observe() while another member is the sender.
    void stand_by(runtime::Time now);

    // Whether send() should be called now.
    [[nodiscard]] bool is_due(AlertTime now) const;
    // Makes one attempt, unless nothing is due. `context` is as for feed::AlertClient; its metrics
    // may be null. Returns whether the entries of the ledger have changed.
    runtime::Task<bool> send(const feed::Context* context, AlertTime now);
    // Ends the attempt that is under way, if there is one.
    void abort();
    // Returns when the current series of failed attempts began.
    [[nodiscard]] std::optional<runtime::Time> failing_since() const;
    // Whether an attempt is under way that follows a failed one.
    [[nodiscard]] bool is_retrying() const { return client_ != nullptr && failures_ > 0; }

  private:
    void record_attempt(const feed::Context& context, const std::string& error, AlertTime begun);

    feed::AlertDestination destination_;
    proto::AlertLedger ledger_;
    bool has_changed_ = false;
    AlertPolicy policy_;
    runtime::Time observed_at_;
    std::optional<runtime::Time> well_at_;  // of the last observation, if it allows a heartbeat
    feed::AlertClient* client_ = nullptr;   // of the attempt that is under way
    std::uint32_t failures_ = 0;            // in a row
    runtime::Time first_failure_;
    runtime::Time next_attempt_{INT64_MIN};
};

}  // namespace hamster::admin
