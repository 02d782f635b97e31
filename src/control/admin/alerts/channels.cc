#include "admin/alerts/channels.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "admin/alerts/observation.h"

namespace hamster::admin {

namespace {

// A receiver may be restarted in this time.
constexpr std::chrono::minutes kAlertFailingAfter{5};

runtime::Task<void> send_alert(const feed::Context* context, const runtime::Gate* gate,
                               std::shared_ptr<AlertChannel> channel, AlertTime now,
                               std::function<void()> on_news) {
    if (!gate->is_open() || !channel->is_due(now)) co_return;
    if (channel->failing_since() && on_news) on_news();
    const bool has_told = co_await channel->send(context, now);
    if (has_told && on_news) on_news();
}

}  // namespace

AlertChannels::AlertChannels(std::vector<feed::AlertDestination> own) : own_(std::move(own)) {
    set_stored({}, {});
}

void AlertChannels::set_stored(std::vector<feed::StoredAlert> stored, runtime::Time now) {
    ById next;
    const auto keep = [&](const feed::AlertDestination& destination) {
        if (next.contains(destination.id)) return;
        const auto known = channels_.find(destination.id);
        auto channel =
            known != channels_.end() ? known->second : std::make_shared<AlertChannel>(destination);
        channel->set_destination(destination);
        next.emplace(destination.id, std::move(channel));
    };
    for (const feed::AlertDestination& destination : own_) keep(destination);
    std::map<std::string, runtime::Time> unusable;
    // Of several names for one URL the oldest counts. A new name is not announced, so it must not
    // be able to silence the URL with a wrong CA.
    std::ranges::stable_sort(stored, {},
                             [](const feed::StoredAlert& one) { return one.row.created_ms(); });
    for (const feed::StoredAlert& one : stored) {
        if (one.opened) {
            keep(*one.opened);
        } else {
            unusable[one.row.name()] =
                unusable_since_.try_emplace(one.row.name(), now).first->second;
        }
    }
    for (const auto& [id, channel] : channels_) {
        // The URL that was last read under this name is better than none.
        if (unusable.contains(channel->destination().name)) next.emplace(id, channel);
        if (!next.contains(id)) channel->abort();
    }
    channels_ = std::move(next);
    unusable_since_ = std::move(unusable);
}

void AlertChannels::merge(const proto::AlertState& state, std::uint64_t now_ms) {
    for (const proto::AlertLedger& ledger : state.ledgers()) {
        const auto channel = channels_.find(ledger.destination());
        if (channel != channels_.end()) channel->second->merge(ledger, now_ms);
    }
}

std::string AlertChannels::failing_names(runtime::Time now) const {
    std::set<std::string> names;
    for (const auto& [name, since] : unusable_since_) {
        if (now - since >= kAlertFailingAfter) names.insert(name);
    }
    for (const auto& [id, channel] : channels_) {
        const auto since = channel->failing_since();
        if (since && now - *since >= kAlertFailingAfter) names.insert(channel->destination().name);
    }
    return fmt::format("{}", fmt::join(names, ", "));
}

void AlertChannels::abort() {
    for (const auto& [id, channel] : channels_) channel->abort();
}

void AlertChannels::remember_sender(const feed::Context& context) {
    sender_ = {
        .cluster = context.cluster, .node_name = context.node_name, .options = context.options};
    may_send_while_closed_ = !jobs::is_egress_closed(context.egress_gate);
}

void AlertChannels::tell_while_closed(runtime::World* control, runtime::Gate* gate,
                                      const std::string& why) {
    if (!may_send_while_closed_) return;
    sender_.control = control;
    const AlertTime now{control->clock.now(), control->clock.unix_ms()};
    const AlarmObservation observation{.alarms = {not_ready_alarm(sender_.node_name, why)}};
    for (const auto& [id, channel] : channels_) {
        channel->observe(observation, now);
        if (channel->is_due(now)) spawn_alert(&sender_, gate, channel, now, {});
    }
}

void spawn_alert(const feed::Context* context, runtime::Gate* gate,
                 std::shared_ptr<AlertChannel> channel, AlertTime now,
                 std::function<void()> on_news) {
    runtime::spawn(context->control->executor, *gate, "alert",
                   send_alert(context, gate, std::move(channel), now, std::move(on_news)));
}

}  // namespace hamster::admin
