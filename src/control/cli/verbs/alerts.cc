// The subcommands `alert`, for the destinations to which the store sends its alarms or a heartbeat.
#include "admin/ops/alerts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "base/encoding.h"
#include "cli/chosen_secret.h"
#include "cli/control_client.h"
#include "cli/document_file.h"
#include "cli/plain_verb.h"
#include "cli/text/alarm_text.h"
#include "cli/text/shown_text.h"
#include "cli/verbs.h"
#include "feed/alerts/destination_change.h"

namespace hamster::cli {

namespace {

// The name is checked before it is sent, because the node logs it and it may be a misplaced URL.
Result<void> check_alert_operand(const Args& args) {
    if (args.operands().empty()) return {};
    return feed::check_alert_name(args.operands()[0]);
}

Result<admin::AlertRequest> alert_request(const Args& args, Terminal& terminal) {
    admin::AlertRequest request{.name = args.operands()[0],
                                .url = args.operands()[1],
                                .is_heartbeat = args.is_on("heartbeat"),
                                .skips_test = args.is_on("no-test")};
    if (request.url == "-" || request.url.starts_with('@')) {
        const std::string path = request.url.substr(request.url == "-" ? 0 : 1);
        TRY_ASSIGN(request.url, read_chosen_secret(path, terminal, "URL"));
    }
    if (!base::is_valid_utf8(request.url)) return fail(Code::kInvalid, "the URL is not UTF-8");
    if (const auto path = args.value("ca")) {
        TRY_ASSIGN(request.ca, read_document(*path));
    }
    return request;
}

std::string alert_kind_text(const admin::AlertInfo& alert) {
    return escape_for_display(alert.format.empty() ? alert.kind : alert.format);
}

std::string alert_warning_text(const std::optional<std::string>& warning) {
    return warning ? "\nWARNING: " + escape_for_display(*warning) + "." : "";
}

std::string saved_alert_text(const admin::SavedAlert& saved) {
    const admin::AlertInfo& alert = saved.alert;
    const char* const unless_new = saved.is_changed ? "Changed" : "Kept";
    const char* const arrived =
        alert.is_heartbeat() ? " A heartbeat has arrived there." : " A test has arrived there.";
    return fmt::format("{} {} ({}, {}).{}{}", saved.is_new ? "Added" : unless_new,
                       escape_for_display(alert.name), alert_kind_text(alert),
                       escape_for_display(alert.url), saved.is_tested ? arrived : "",
                       alert_warning_text(saved.warning));
}

Exit run_alert_add(const Args& args, Terminal& terminal) {
    TRY(value_or_exit(kExitUsage, check_alert_operand(args)));
    TRY_ASSIGN(auto request, value_or_exit(kExitFailed, alert_request(args, terminal)));
    return ask_and_show(args, terminal, admin::put_alert, std::move(request), saved_alert_text);
}

std::string alert_state_text(const admin::AlertInfo& alert) {
    if (!alert.error.empty()) {
        return escape_for_display(fmt::format("failing{}{}: {}", alert.sender.empty() ? "" : " on ",
                                              alert.sender, alert.error));
    }
    if (alert.delivered) return "ok";
    return alert.is_heartbeat() ? "no heartbeat yet" : "no alert yet";
}

std::string alert_list_text(const admin::AlertList& list) {
    if (list.alerts.empty()) return std::string(kNobodyIsTold);
    using Row = std::array<std::string, 5>;
    std::vector<Row> rows{Row{"NAME", "KIND", "URL", "LAST DELIVERY", "STATE"}};
    for (const admin::AlertInfo& alert : list.alerts) {
        rows.push_back(
            {escape_for_display(alert.name), alert_kind_text(alert), escape_for_display(alert.url),
             escape_for_display(alert.delivered.value_or("-")), alert_state_text(alert)});
    }
    std::array<std::size_t, 4> widths{};
    for (const Row& row : rows) {
        for (std::size_t i = 0; i < widths.size(); ++i)
            widths[i] = std::max(widths[i], row[i].size());
    }
    std::string text;
    for (const Row& row : rows) {
        if (!text.empty()) text += '\n';
        for (std::size_t i = 0; i < widths.size(); ++i)
            text += fmt::format("{:<{}}  ", row[i], widths[i]);
        text += row.back();
    }
    return text;
}

// Without a name it tests all, and prints a line for each as soon as its test has ended.
Exit run_alert_test(const Args& args, Terminal& terminal) {
    TRY(value_or_exit(kExitUsage, check_alert_operand(args)));
    std::vector<std::string> names(args.operands().begin(), args.operands().end());
    if (names.empty()) {
        TRY_ASSIGN(const auto list, ask(args, admin::list_alerts));
        if (list.alerts.empty()) {
            return fail(Code::kNotFound,
                        "there is no destination to test. Add one: hamster alert add NAME URL");
        }
        for (const admin::AlertInfo& alert : list.alerts) names.push_back(alert.name);
    }
    bool have_all_arrived = true;
    for (const std::string& name : names) {
        TRY_ASSIGN(const auto test, ask(args, admin::test_alert, {.name = name}));
        show(
            args, terminal, test.as_sent,
            escape_for_display(test.has_arrived ? fmt::format("OK: a test has arrived at {}.", name)
                                                : fmt::format("FAILED: {}: {}", name, test.error)));
        terminal.out << std::flush;
        have_all_arrived = have_all_arrived && test.has_arrived;
    }
    return have_all_arrived ? kExitOk : kExitFailed;
}

Exit run_alert_remove(const Args& args, Terminal& terminal) {
    TRY(value_or_exit(kExitUsage, check_alert_operand(args)));
    const std::string& name = args.operands()[0];
    return ask_and_show(args, terminal, admin::remove_alert, {.name = name},
                        [&name](const admin::RemovedAlert& removed) {
                            return fmt::format("Removed {}.{}", name,
                                               alert_warning_text(removed.warning));
                        });
}

constexpr Flag kAlertAddFlags[] = {
    kLocalNode,
    {"heartbeat", "", "send no alarms there, but a request each minute while all is well", ""},
    {"ca", "FILE", "with https: trust these CAs instead of the system's", ""},
    {"no-test", "", "store it without a test", ""},
    kJson};

constexpr std::string_view kAlertAddLongHelp =
    "Each alarm is sent when it begins, worsens and ends, with what to do. A test is sent\n"
    "first, and if that fails, nothing is stored. A destination of this name is replaced.\n\n"
    "  hamster alert add phone https://ntfy.sh/YOUR_TOPIC -data-dir DIR\n\n"
    "Whoever knows a topic of ntfy.sh can read it, so choose one that nobody can guess.\n\n"
    "The URLs of ntfy, Slack, Mattermost, Google Chat, Discord, Gotify and Teams are recognized.\n"
    "Any other gets JSON, unless json+, text+, ntfy+, slack+, discord+, gotify+ or teams+ stands\n"
    "before it. Write a password as https://USER:PASSWORD@HOST/. To keep a secret URL off the\n"
    "command line, give - for standard input, or @FILE.\n\n"
    "A dead server sends nothing. So also add a -heartbeat, for a service that tells you when\n"
    "its requests stay away. To send mail or run a program, start the node with -alert PATH.\n";
constexpr std::string_view kAlertTestLongHelp =
    "The exit code is 0 if each test has arrived. With -json, each test is one line.\n";
constexpr std::string_view kAlertRemoveLongHelp =
    "The destination is told first, so that a stolen key cannot silence it. If it does not\n"
    "answer, run this on a node, with -data-dir.\n";

constexpr Verb kAlertVerbs[] = {
    {"alert add", "NAME URL", "Send alarms to a phone, a chat or another URL", kAlertAddFlags,
     run_alert_add, kAlertAddLongHelp},
    {"alert list", "", "List where alarms are sent, and whether they arrive", kClientFlags,
     plain<admin::list_alerts, alert_list_text>()},
    {"alert test", "[NAME]", "Send a test to one destination of alerts, or to all", kClientFlags,
     run_alert_test, kAlertTestLongHelp},
    {"alert remove", "NAME", "Stop sending alerts to a destination", kClientFlags, run_alert_remove,
     kAlertRemoveLongHelp},
};

}  // namespace

std::span<const Verb> alert_verbs() { return kAlertVerbs; }

}  // namespace hamster::cli
