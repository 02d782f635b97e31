#include "feed/alerts/destination_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "base/ascii_case.h"
#include "base/assert.h"
#include "base/text.h"
#include "base/units.h"
#include "feed/alerts/delivery.h"
#include "feed/alerts/stored_destinations.h"
#include "feed/store_access.h"
#include "feed/target_secrets.h"
#include "meta/replica/sealed_proposal.h"
#include "meta/schema/alerts.h"
#include "meta/schema/feed.h"
#include "meta/schema/level.h"
#include "meta/schema/undo_window.h"
#include "meta/view/alerts.h"
#include "meta/view/usage.h"

namespace hamster::feed {

using runtime::Task;

namespace {

// The other fields take less than the difference, also with the longest URL.
constexpr std::size_t kMaxAlertCaBytes = meta::kMaxAlertDestinationBytes / 4 * 3;

const StoredAlert* stored_alert_named(const std::vector<StoredAlert>& all, std::string_view name) {
    const auto found = std::ranges::find_if(
        all, [name](const StoredAlert& one) { return one.row.name() == name; });
    return found == all.end() ? nullptr : &*found;
}

Result<void> check_new_alert(const meta::View& view, const std::vector<StoredAlert>& all,
                             const std::string& name) {
    TRY(check_alert_name(name));
    if (base::same_ignoring_case(name, kNodeAlertName) ||
        base::same_ignoring_case(name, kNodeHeartbeatName)) {
        return fail(Code::kInvalid,
                    fmt::format("the name {} is for a node's own settings: choose another", name));
    }
    for (const StoredAlert& other : all) {
        if (!base::same_ignoring_case(other.row.name(), name)) continue;
        return fail(Code::kAlreadyExists,
                    fmt::format("the alert destination {} exists already, and {} differs from it "
                                "only in upper and lower case: choose another name",
                                other.row.name(), name));
    }
    if (std::cmp_greater_equal(all.size(), meta::kMaxAlertDestinations)) {
        return fail(Code::kConflict,
                    fmt::format("a store can have {} alert destinations: remove one first",
                                meta::kMaxAlertDestinations));
    }
    return view.require_level(meta::kStoresAlertsFrom, "a stored destination of alerts",
                              Code::kConflict);
}

Result<proto::TargetSecrets> alert_secrets_after(const Context& context, const StoredAlert* old,
                                                 const AlertChange& change) {
    // A URL that this node cannot open at the moment may be the one that is given.
    if (old != nullptr && !old->opened &&
        (!change.url || old->opened.error().code != Code::kCorrupt))
        return std::unexpected(old->opened.error());
    if (!change.url) {
        if (old == nullptr) return fail(Code::kInvalid, R"(a new alert destination needs a "url")");
        return open_secrets(*context.secrets, old->row);
    }
    proto::TargetSecrets secrets;
    secrets.set_url(std::string(base::trim_whitespace(*change.url)));
    return secrets;
}

Result<std::string> alert_ca_in(const AlertDestination& destination, std::string_view pem) {
    TRY_ASSIGN(std::string ca, ca_to_trust(destination.shown, pem));
    if (ca.size() <= kMaxAlertCaBytes) return ca;
    return fail(Code::kInvalid,
                fmt::format("the CAs take more than {}: give only that of the receiver",
                            base::bytes_text(kMaxAlertCaBytes)));
}

Task<PostOutcome> send_alert_if_open(const Context* context, AlertDestination destination,
                                     AlertMessage message) {
    if (const auto open = jobs::check_egress_gate(context->egress_gate); !open) {
        co_return PostOutcome{.error = open.error().context};
    }
    PostOutcome outcome;
    if (destination.is_heartbeat) {
        outcome = co_await deliver_heartbeat(context, std::move(destination));
    } else {
        outcome = co_await deliver_alert(context, std::move(destination), std::move(message));
    }
    co_return outcome;
}

std::string who_changes_alert(const Context& context, const proto::Caller& caller) {
    if (caller.via() == "start") return "The declaration of the node " + context.node_name;
    const std::string user = caller.user().empty() ? "Somebody" : "The user " + caller.user();
    if (meta::is_from_shell(caller)) {
        return fmt::format("{}, in a shell on the node {},", user, context.node_name);
    }
    return caller.client().empty() ? user : fmt::format("{} at {}", user, caller.client());
}

AlertMessage announcement_of_alert(const Context& context, const proto::Caller& caller,
                                   const proto::Command& command) {
    const std::string who = who_changes_alert(context, caller);
    const proto::AlertDestination& wanted = command.put_alert().destination();
    return {.kind = AlertMessage::Kind::kChange,
            .change = command.has_put_alert()
                          ? fmt::format("{} is changing the alert destination {} to {}.", who,
                                        wanted.name(), wanted.url())
                          : fmt::format("{} is removing the alert destination {}.", who,
                                        command.delete_alert().name())};
}

Task<void> announce_to_all_alerts(const Context* context, const std::vector<StoredAlert>* stored,
                                  std::vector<AlertDestination> own, AlertMessage message) {
    std::vector<AlertDestination> all = std::move(own);
    for (const StoredAlert& one : *stored) {
        if (one.opened) all.push_back(*one.opened);
    }
    std::vector<std::uint64_t> told;
    std::vector<Task<PostOutcome>> deliveries;
    for (const AlertDestination& one : all) {
        if (one.is_heartbeat || std::ranges::contains(told, one.id)) continue;
        told.push_back(one.id);
        deliveries.push_back(send_alert_if_open(context, one, message));
    }
    (void)co_await runtime::when_all(std::move(deliveries));
}

// Returns what `put` does to the expected write of its bucket, such as "removing the expected write
// of the bucket B", or an empty text if the alarm comes no later than before.
Result<std::string> weakening_of_expected_write(const meta::View& view,
                                                const proto::PutBucketSetting& put) {
    const auto bucket = base::BucketId::from_bytes(put.bucket_id());
    if (!bucket || put.kind() != proto::BucketSetting::kExpectedWrite) return std::string();
    TRY_ASSIGN(const auto present, view.setting(*bucket, proto::BucketSetting::kExpectedWrite));
    const std::uint64_t every_s = put.setting().expected_write().every_s();
    if (!present || (put.has_setting() && every_s <= present->expected_write().every_s())) {
        return std::string();
    }
    TRY_ASSIGN(const std::string name, meta::name_of_bucket(view, *bucket));
    if (!put.has_setting()) return "removing the expected write of the bucket " + name;
    return fmt::format("changing the expected write of the bucket {} to every {}", name,
                       base::duration_text(every_s));
}

// Returns why `old` could not be told, or an empty text. A heartbeat takes no messages, so the
// destinations of alarms are told in its place. They need not answer, because the heartbeat's own
// service notices the silence.
Task<std::string> announce_alert_change(const Context* context, const StoredAlert* old,
                                        const std::vector<StoredAlert>* stored,
                                        std::vector<AlertDestination> own, AlertMessage message) {
    if (!old->row.is_heartbeat()) {
        if (!old->opened) co_return old->opened.error().context;
        PostOutcome outcome =
            co_await send_alert_if_open(context, *old->opened, std::move(message));
        co_return std::move(outcome.error);
    }
    co_await announce_to_all_alerts(context, stored, std::move(own), std::move(message));
    co_return std::string();
}

// Returns the warning for a test that has failed and does not refuse.
Task<Result<std::optional<std::string>>> test_new_alert(const Context* context,
                                                        proto::AlertDestination row,
                                                        AlertTesting testing) {
    if (testing == AlertTesting::kSkipped) co_return std::nullopt;
    CO_TRY_ASSIGN(AlertDestination destination, open_alert(row, *context->secrets));
    const PostOutcome outcome = co_await send_alert_test(context, std::move(destination));
    if (outcome.error.empty()) co_return std::nullopt;
    const std::string failure =
        fmt::format("the test has not arrived at {}: {}", row.url(), outcome.error);
    if (testing == AlertTesting::kWarns) {
        co_return fmt::format("{}. Try again with `hamster alert test {}`", failure, row.name());
    }
    co_return fail(Code::kConflict, failure +
                                        ". Nothing was changed. If the receiver is not running "
                                        "yet, save it without a test (-no-test)");
}

// The deliveries take seconds, in which another cluster secret may come into use.
Task<Result<proto::Answer>> propose_alert(const Context* context, meta::Group* changes,
                                          proto::Command command) {
    proto::TargetSecrets secrets;
    if (command.has_put_alert()) {
        CO_TRY_ASSIGN(secrets, open_secrets(*context->secrets, command.put_alert().destination()));
    }
    std::function<proto::Command()> make = [context, &command, &secrets] {
        if (command.has_put_alert()) {
            seal_secrets(*context->secrets, context->keys, secrets,
                         command.mutable_put_alert()->mutable_destination());
        }
        return command;
    };
    auto answer = co_await meta::propose_sealed(changes, std::move(make));
    co_return answer;
}

}  // namespace

Result<void> check_alert_name(std::string_view name) {
    if (meta::is_webhook_name(name) && !name.starts_with('-')) return {};
    return fail(Code::kInvalid,
                fmt::format("the name of an alert destination has 1 to {} letters, digits, '.', "
                            "'_' or '-', and does not begin with '-'",
                            meta::kMaxWebhookNameBytes));
}

Error no_such_alert(std::string_view name) {
    return {Code::kNotFound,
            fmt::format("there is no alert destination {}: see `hamster alert list`", name)};
}

Result<proto::Command> plan_alert(const meta::View& view, const Context& context,
                                  const AlertChange& change, bool* changes_url) {
    TRY_ASSIGN(const auto all, stored_alerts(view, *context.secrets));
    const StoredAlert* const old = stored_alert_named(all, change.name);
    if (old == nullptr) {
        TRY(check_new_alert(view, all, change.name));
    }
    TRY_ASSIGN(const proto::TargetSecrets secrets, alert_secrets_after(context, old, change));
    proto::AlertDestination row = old != nullptr ? old->row : proto::AlertDestination();
    row.set_name(change.name);
    row.set_is_heartbeat(change.is_heartbeat.value_or(row.is_heartbeat()));
    TRY_ASSIGN(const AlertDestination wanted,
               parse_alert_url(change.name, secrets.url(), row.is_heartbeat()));
    if (change.ca) {
        TRY_ASSIGN(*row.mutable_ca(), alert_ca_in(wanted, *change.ca));
    }
    const bool keeps_url = old != nullptr && old->opened && old->opened->id == wanted.id;
    *changes_url = old != nullptr && !keeps_url;
    proto::Command command;
    if (keeps_url && row.ca() == old->row.ca()) return command;
    // Each change sends a test, which a heartbeat's service takes to mean that all is well. An
    // access key alone must not be enough for that.
    if (!change.url && old != nullptr && old->row.is_heartbeat()) {
        return fail(Code::kInvalid, R"(to change a heartbeat, give its "url" again)");
    }
    if (!keeps_url) {
        // An access key must not point the node at a cloud's instance metadata service.
        if (!change.is_on_node) {
            TRY(refuse_link_local(wanted.address.url.origin.host_and_port()));
        }
        row.set_url(wanted.shown);
        row.set_is_named_on_node(change.is_on_node);
    }
    command.mutable_put_alert()->set_instead_of(row.sealed_secrets());
    seal_secrets(*context.secrets, context.keys, secrets, &row);
    *command.mutable_put_alert()->mutable_destination() = std::move(row);
    return command;
}

Result<proto::Command> plan_alert_removal(const meta::View& view, const std::string& name) {
    TRY_ASSIGN(const proto::AlertDestinations all, meta::alert_destinations(view));
    proto::Command command;
    for (const proto::AlertDestination& one : all.destinations()) {
        if (one.name() != name) continue;
        command.mutable_delete_alert()->set_name(name);
        command.mutable_delete_alert()->set_instead_of(one.sealed_secrets());
    }
    return command;
}

Task<PostOutcome> send_alert_test(const Context* context, AlertDestination destination) {
    return send_alert_if_open(context, std::move(destination), {.kind = AlertMessage::Kind::kTest});
}

Task<Result<AlertCommit>> commit_alert(const Context* context, meta::AttributingGroup* changes,
                                       proto::Command command, std::vector<AlertDestination> own,
                                       AlertTesting testing) {
    HAMSTER_ASSERT(command.has_put_alert() || command.has_delete_alert());
    const bool puts = command.has_put_alert();
    const std::string name =
        puts ? command.put_alert().destination().name() : command.delete_alert().name();
    const std::string instead_of =
        puts ? command.put_alert().instead_of() : command.delete_alert().instead_of();
    AlertCommit done;
    if (puts) {
        CO_TRY_ASSIGN(auto warning,
                      co_await test_new_alert(context, command.put_alert().destination(), testing));
        if (warning) done.warnings.push_back(std::move(*warning));
    }
    CO_TRY_ASSIGN(const auto stored, stored_alerts(changes->local_view(), *context->secrets));
    const StoredAlert* const old = stored_alert_named(stored, name);
    // Apply checks this too, but then the wrong destination would have been told.
    if (instead_of != (old != nullptr ? old->row.sealed_secrets() : std::string())) {
        done.answer.set_status(proto::Answer::SETTING_CHANGED);
        co_return done;
    }
    if (old != nullptr) {
        AlertMessage message = announcement_of_alert(*context, changes->caller(), command);
        const std::string why = co_await announce_alert_change(context, old, &stored,
                                                               std::move(own), std::move(message));
        if (!why.empty()) {
            const std::string text =
                fmt::format("the destination {} could not be told of this change: {}", name, why);
            if (!meta::is_from_shell(changes->caller())) {
                const std::string command_line =
                    puts ? fmt::format("`hamster alert add {} URL`", name)
                         : fmt::format("`hamster alert remove {}`", name);
                co_return fail(
                    Code::kConflict,
                    fmt::format("{}. Run {} on a node, where it needs no key", text, command_line));
            }
            done.warnings.push_back(text);
        }
    }
    CO_TRY_ASSIGN(done.answer, co_await propose_alert(context, changes, std::move(command)));
    co_return done;
}

Task<Result<void>> announce_expected_write(const Context* context, meta::AttributingGroup* changes,
                                           const proto::Command* command,
                                           std::vector<AlertDestination> own) {
    CO_TRY_ASSIGN(
        const std::string what,
        weakening_of_expected_write(changes->local_view(), command->put_bucket_setting()));
    if (what.empty()) co_return Result<void>{};
    CO_TRY_ASSIGN(const auto stored, stored_alerts(changes->local_view(), *context->secrets));
    AlertMessage message{
        .kind = AlertMessage::Kind::kChange,
        .change = fmt::format("{} is {}.", who_changes_alert(*context, changes->caller()), what)};
    co_await announce_to_all_alerts(context, &stored, std::move(own), std::move(message));
    co_return Result<void>{};
}

}  // namespace hamster::feed
