#include "admin/ops/alerts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "admin/alerts/alerter.h"
#include "admin/declare.h"
#include "admin/ops/wire_text.h"
#include "feed/alerts/destination_change.h"
#include "feed/alerts/stored_destinations.h"
#include "feed/feed_consumers.h"

namespace hamster::admin {

using runtime::Task;

namespace alert_calls {
namespace {

// A destination as it is listed, and as it is used.
struct Known {
    AlertInfo info;
    Result<feed::AlertDestination> opened;
};

std::string kind_name(bool is_heartbeat) { return is_heartbeat ? "heartbeat" : "alarms"; }

Known known(const Alerter& alerter, const feed::AlertDestination& one, std::string source) {
    AlertProgress progress = alerter.progress_of(one.id);
    const std::string_view format =
        one.program.empty() ? feed::name_of_alert_format(one.format) : "program";
    return {.info = {.name = one.name,
                     .kind = kind_name(one.is_heartbeat),
                     .format = one.is_heartbeat ? "" : std::string(format),
                     .url = one.shown,
                     .source = std::move(source),
                     .has_ca = !one.ca.empty(),
                     .delivered = time_if_set(progress.delivered_ms),
                     .error = std::move(progress.error),
                     .sender = std::move(progress.sender)},
            .opened = one};
}

Known known(const Alerter& alerter, const feed::StoredAlert& one) {
    if (one.opened) return known(alerter, *one.opened, "stored");
    return {.info = {.name = one.row.name(),
                     .kind = kind_name(one.row.is_heartbeat()),
                     .url = one.row.url(),
                     .source = "stored",
                     .has_ca = !one.row.ca().empty(),
                     .error = one.opened.error().context},
            .opened = one.opened};
}

Result<std::vector<feed::StoredAlert>> stored_here(const AlertCall& node) {
    return feed::stored_alerts(node.metadata->local_view(), *node.feed->context().secrets);
}

// The node's own come first, so that they can be tested while the metadata cannot be read.
Result<Known> find(const AlertCall& node, const std::string& name) {
    TRY(feed::check_alert_name(name));
    for (const feed::AlertDestination& one : node.alerter->own_destinations()) {
        if (one.name == name) return known(*node.alerter, one, "node");
    }
    TRY_ASSIGN(const auto stored, stored_here(node));
    for (const feed::StoredAlert& one : stored) {
        if (one.row.name() == name) return known(*node.alerter, one);
    }
    return std::unexpected(feed::no_such_alert(name));
}

// These two return the command, so that the caller holds no view while it waits for receivers.
Task<Result<proto::Command>> plan_put(AlertCall* node, const AlertRequest* request) {
    CO_TRY_ASSIGN(const meta::View view, co_await node->metadata->view());
    const feed::AlertChange change{.name = request->name,
                                   .url = request->url,
                                   .is_heartbeat = request->is_heartbeat,
                                   .ca = request->ca,
                                   .is_on_node = request->caller == nullptr};
    bool changes_url = false;
    co_return feed::plan_alert(view, node->feed->context(), change, &changes_url);
}

Task<Result<proto::Command>> plan_removal(AlertCall* node, std::string name) {
    CO_TRY_ASSIGN(const meta::View view, co_await node->metadata->view());
    co_return feed::plan_alert_removal(view, name);
}

// Returns the warning that the old destination could not be told, if there is one.
Task<Result<std::optional<std::string>>> commit_change(AlertCall* node, proto::Command command,
                                                       feed::AlertTesting testing) {
    CO_TRY_ASSIGN(
        feed::AlertCommit done,
        co_await feed::commit_alert(&node->feed->context(), node->attributing, std::move(command),
                                    node->alerter->own_destinations(), testing));
    if (done.answer.status() == proto::Answer::SETTING_CHANGED ||
        done.answer.status() == proto::Answer::NO_SUCH_TARGET) {
        co_return fail(Code::kConflict, "the alert destination has just been changed: try again");
    }
    if (done.answer.status() != proto::Answer::OK) {
        co_return fail(Code::kConflict, done.answer.detail());
    }
    if (done.warnings.empty()) co_return std::nullopt;
    co_return std::move(done.warnings.front());
}

}  // namespace
}  // namespace alert_calls

Task<Result<AlertList>> list_alerts(AlertCall* node, Nothing /*request*/) {
    CO_TRY_ASSIGN(const auto stored, alert_calls::stored_here(*node));
    AlertList list;
    for (const feed::StoredAlert& one : stored) {
        list.alerts.push_back(alert_calls::known(*node->alerter, one).info);
    }
    for (const feed::AlertDestination& one : node->alerter->own_destinations()) {
        list.alerts.push_back(alert_calls::known(*node->alerter, one, "node").info);
    }
    co_return list;
}

Task<Result<SavedAlert>> put_alert(AlertCall* node, AlertRequest request) {
    const feed::Context* const context = &node->feed->context();
    CO_TRY(jobs::check_egress_gate(context->egress_gate));
    CO_TRY_ASSIGN(proto::Command command, co_await alert_calls::plan_put(node, &request));
    SavedAlert saved{.is_tested = !request.skips_test};
    if (command.has_put_alert()) {
        saved.is_new = command.put_alert().instead_of().empty();
        saved.is_changed = !saved.is_new;
        const proto::AlertDestination& row = command.put_alert().destination();
        const feed::StoredAlert wanted{row, feed::open_alert(row, *context->secrets)};
        saved.alert = alert_calls::known(*node->alerter, wanted).info;
        const feed::AlertTesting testing =
            request.skips_test ? feed::AlertTesting::kSkipped : feed::AlertTesting::kRefuses;
        CO_TRY_ASSIGN(saved.warning,
                      co_await alert_calls::commit_change(node, std::move(command), testing));
        co_return saved;
    }
    CO_TRY_ASSIGN(alert_calls::Known same, alert_calls::find(*node, request.name));
    saved.alert = std::move(same.info);
    if (request.skips_test) co_return saved;
    const AlertName named{.name = request.name};
    CO_TRY_ASSIGN(const AlertTest test, co_await test_alert(node, named));
    if (test.has_arrived) co_return saved;
    co_return fail(Code::kConflict,
                   fmt::format("{} is stored already, but the test has not arrived at {}: {}",
                               request.name, saved.alert.url, test.error));
}

Task<Result<RemovedAlert>> remove_alert(AlertCall* node, AlertName request) {
    CO_TRY(feed::check_alert_name(request.name));
    if (std::ranges::contains(node->alerter->own_destinations(), request.name,
                              &feed::AlertDestination::name)) {
        co_return fail(
            Code::kConflict,
            fmt::format("{} is in this node's own settings: restart it without -{}", request.name,
                        request.name == feed::kNodeAlertName ? "alert" : "heartbeat"));
    }
    CO_TRY_ASSIGN(proto::Command command, co_await alert_calls::plan_removal(node, request.name));
    if (!command.has_delete_alert()) co_return std::unexpected(feed::no_such_alert(request.name));
    RemovedAlert removed;
    CO_TRY_ASSIGN(removed.warning, co_await alert_calls::commit_change(
                                       node, std::move(command), feed::AlertTesting::kSkipped));
    co_return removed;
}

Task<Result<AlertTest>> test_alert(AlertCall* node, AlertName request) {
    const feed::Context* const context = &node->feed->context();
    CO_TRY(jobs::check_egress_gate(context->egress_gate));
    CO_TRY_ASSIGN(alert_calls::Known one, alert_calls::find(*node, request.name));
    if (!one.opened) co_return AlertTest{.name = request.name, .error = one.info.error};
    if (one.opened->is_heartbeat) {
        const std::string alarm = co_await node->alerter->alarm_against_heartbeat();
        if (!alarm.empty()) {
            std::string why = fmt::format(
                "it was not sent, because a heartbeat says that all is well, and the alarm {} is "
                "active. See `hamster status`, and test it when that has ended",
                alarm);
            co_return AlertTest{.name = request.name, .error = std::move(why)};
        }
    }
    feed::PostOutcome outcome = co_await feed::send_alert_test(context, std::move(*one.opened));
    co_return AlertTest{.name = request.name,
                        .has_arrived = outcome.error.empty(),
                        .status = outcome.status,
                        .error = std::move(outcome.error)};
}

std::vector<Operation> alerts_operations() {
    return {
        declare_operation("ListAlerts", "GET /v1/alerts", kReads | kRefusedWhileStarting,
                          list_alerts, "List where alarms are sent, and whether they arrive"),
        declare_operation("PutAlert", "POST /v1/alerts/add", kAuditedChange | kRefusedWhileStarting,
                          put_alert, "Test a destination of alarms, and add or replace it")
            .with_audit_text("set the alert destination {}"),
        declare_operation("TestAlert", "POST /v1/alerts/test",
                          kAuditedChange | kRefusedWhileStarting, test_alert,
                          "Send a test to a destination, and say what came of it")
            .with_audit_text("tested the alert destination {}"),
        declare_operation("DeleteAlert", "POST /v1/alerts/remove",
                          kAuditedChange | kRefusedWhileStarting, remove_alert,
                          "Tell a destination of its removal, and remove it")
            .with_audit_text("removed the alert destination {}"),
    };
}

}  // namespace hamster::admin
