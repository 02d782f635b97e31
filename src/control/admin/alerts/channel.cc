#include "admin/alerts/channel.h"

#include <chrono>
#include <utility>

#include "base/log.h"
#include "base/units.h"
#include "feed/alerts/format.h"
#include "jobs/backoff.h"

namespace hamster::admin {

namespace {

constexpr jobs::Backoff kAlertRetry{std::chrono::seconds(5), std::chrono::seconds(30)};
// By default, Uptime Kuma reports a failure after 60 s of silence, and a heartbeat can be some
// seconds late.
constexpr std::chrono::seconds kAlertHeartbeatEvery{45};
// A heartbeat says that all is well, so it needs an observation that is no older than this.
constexpr std::chrono::seconds kAlertHeartbeatEvidenceLasts{15};
// After an outage the members regain their view one by one, so the sender changes for a moment. It
// must not forget then what the receiver has missed.
constexpr std::chrono::minutes kAlertStandbyForgetsAfter{5};
constexpr std::size_t kAlertErrorBytes = 500;

void count_alert_attempt(base::Metrics* metrics, const std::string& destination, bool has_arrived) {
    base::Counter& sent = metrics->counter("hamster_alerts_sent_total",
                                           "Alerts and heartbeats that this node has delivered",
                                           {{"destination", destination}});
    base::Counter& failed = metrics->counter("hamster_alert_failures_total",
                                             "Failed attempts to deliver an alert or a heartbeat",
                                             {{"destination", destination}});
    (has_arrived ? sent : failed).add(1);
}

}  // namespace

void AlertChannel::set_destination(feed::AlertDestination destination) {
    destination_ = std::move(destination);
    ledger_.set_destination(destination_.id);
}

void AlertChannel::merge(const proto::AlertLedger& other, std::uint64_t now_ms) {
    if (merge_ledger(other, now_ms, &ledger_)) has_changed_ = true;
}

void AlertChannel::observe(const AlarmObservation& observation, AlertTime now) {
    observed_at_ = now.steady;
    if (!destination_.is_heartbeat) {
        merge({}, now.date_ms);  // This drops the ends that have expired.
        policy_.observe(observation, ledger_, now);
        if (failures_ > 0 && !policy_.plan(ledger_, now)) failures_ = 0;
        return;
    }
    AlarmObservation judged = observation;
    // The alarm about a failing heartbeat must not prevent the attempt that would end it.
    std::erase_if(judged.alarms, [this](const Alarm& alarm) {
        return failures_ > 0 && alarm.name == name_of_alarm(AlarmId::kAlertFailing);
    });
    policy_.observe(judged, ledger_, now);
    // A node that has just started has not found its alarms yet, and may be crashing in a loop.
    const bool is_well =
        judged.scope == AlarmObservation::Scope::kComplete && !policy_.has_open_alarm();
    well_at_ = is_well ? std::optional(now.steady) : std::nullopt;
}

void AlertChannel::stand_by(runtime::Time now) {
    if (now - observed_at_ >= kAlertStandbyForgetsAfter) policy_ = {};
    well_at_.reset();
    failures_ = 0;
}

bool AlertChannel::is_due(AlertTime now) const {
    if (client_ != nullptr || now.steady < next_attempt_) return false;
    if (!destination_.is_heartbeat) return policy_.plan(ledger_, now).has_value();
    return well_at_ && now.steady - *well_at_ < kAlertHeartbeatEvidenceLasts;
}

runtime::Task<bool> AlertChannel::send(const feed::Context* context, AlertTime now) {
    if (!is_due(now)) co_return false;
    const std::optional<PlannedAlert> planned =
        destination_.is_heartbeat ? std::nullopt : policy_.plan(ledger_, now);
    feed::AlertClient client(context, destination_);
    client_ = &client;
    auto attempt = planned ? client.send(planned->message) : client.send_heartbeat();
    const feed::PostOutcome outcome = co_await std::move(attempt);
    client_ = nullptr;
    record_attempt(*context, outcome.error, now);
    if (!planned || !outcome.error.empty()) co_return false;
    LOG_INFO("alert", "{} has been told of {}", destination_.name,
             base::count_text(planned->message.items.size(), "alarm"));
    policy_.record_delivery(planned->message, now.steady);
    merge(planned->changes, now.date_ms);
    co_return true;
}

void AlertChannel::record_attempt(const feed::Context& context, const std::string& error,
                                  AlertTime begun) {
    if (context.metrics != nullptr)
        count_alert_attempt(context.metrics, destination_.name, error.empty());
    ledger_.set_tried_ms(begun.date_ms);
    ledger_.set_sender(context.node_name);
    ledger_.set_error(feed::alert_line(error, kAlertErrorBytes));
    if (error.empty()) {
        ledger_.set_delivered_ms(begun.date_ms);
        failures_ = 0;
        if (destination_.is_heartbeat) next_attempt_ = begun.steady + kAlertHeartbeatEvery;
        return;
    }
    if (failures_++ == 0) {
        first_failure_ = begun.steady;
        LOG_WARN("alert", "cannot send to {}, and keeps trying: {}", destination_.name,
                 ledger_.error());
    }
    next_attempt_ = begun.steady + kAlertRetry.after(failures_);
}

void AlertChannel::abort() {
    if (client_ != nullptr) client_->abort();
}

std::optional<runtime::Time> AlertChannel::failing_since() const {
    return failures_ > 0 ? std::optional(first_failure_) : std::nullopt;
}

}  // namespace hamster::admin
