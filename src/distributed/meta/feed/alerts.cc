#include "meta/feed/alerts.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "meta/schema/alerts.h"
#include "meta/schema/feed.h"
#include "meta/system/system_rows.h"

namespace hamster::meta {

namespace {

Result<proto::AlertDestinations> load_alert_destinations(const Txn& txn) {
    TRY_ASSIGN(auto all, txn.load<proto::AlertDestinations>(alerts_row()));
    return std::move(all).value_or(proto::AlertDestinations());
}

proto::Answer refuse_changed_alert() {
    return refuse(proto::Answer::SETTING_CHANGED, "the alert destination has just been changed");
}

}  // namespace

CommandResult apply_put_alert(Txn& txn, const proto::PutAlert& command) {
    proto::AlertDestination wanted = command.destination();
    if (!is_webhook_name(wanted.name()) || wanted.sealed_secrets().empty() ||
        wanted.ByteSizeLong() > kMaxAlertDestinationBytes) {
        return refuse(proto::Answer::INVALID_REQUEST, "malformed alert destination");
    }
    TRY_ASSIGN(const std::uint32_t secret, current_secret_number(txn));
    if (wanted.secret() != secret) return refuse_secret();
    TRY_ASSIGN(proto::AlertDestinations row, load_alert_destinations(txn));
    auto& all = *row.mutable_destinations();
    const auto place = std::ranges::find_if(
        all, [&wanted](const auto& one) { return one.name() >= wanted.name(); });
    if (place != all.end() && place->name() == wanted.name()) {
        if (command.instead_of() != place->sealed_secrets()) return refuse_changed_alert();
        wanted.set_created_ms(place->created_ms());
        *place = std::move(wanted);
    } else {
        if (!command.instead_of().empty()) return refuse_changed_alert();
        if (all.size() >= kMaxAlertDestinations) {
            return refuse(proto::Answer::INVALID_REQUEST, "there are too many alert destinations");
        }
        const auto position = place - all.begin();
        wanted.set_created_ms(txn.date_ms());
        *all.Add() = std::move(wanted);
        for (int last = all.size() - 1; last > position; --last) all.SwapElements(last, last - 1);
    }
    txn.put(alerts_row(), row);
    return proto::Answer{};
}

CommandResult apply_delete_alert(Txn& txn, const proto::DeleteAlert& command) {
    TRY_ASSIGN(proto::AlertDestinations row, load_alert_destinations(txn));
    auto& all = *row.mutable_destinations();
    const auto place = std::ranges::find_if(
        all, [&command](const auto& one) { return one.name() == command.name(); });
    if (place == all.end()) {
        return refuse(proto::Answer::NO_SUCH_TARGET,
                      command.name().substr(0, kMaxWebhookNameBytes));
    }
    if (command.instead_of() != place->sealed_secrets()) return refuse_changed_alert();
    all.erase(place);
    txn.put(alerts_row(), row);
    return proto::Answer{};
}

}  // namespace hamster::meta
