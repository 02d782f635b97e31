// Plans and commits the changes of the stored destinations of alerts, for the admin operations and
// for `apply`. A destination is told before it is changed or removed, so that a stolen access key
// cannot silence it unnoticed (docs/adr/0137).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "feed/alerts/destination.h"
#include "feed/context.h"
#include "feed/webhooks/webhook_client.h"
#include "meta/replica/attributing_group.h"

namespace hamster::feed {

// An absent member keeps its value.
struct AlertChange {
    std::string name{};
    std::optional<std::string> url{};  // "[FORMAT+]URL"
    std::optional<bool> is_heartbeat{};
    std::optional<std::string> ca{};  // PEM; empty: the CAs of the system
    bool is_on_node = false;          // it comes from a shell on a node, and may name any address
};

// Fails with kInvalid if no destination can have this name. The error does not quote the name,
// which may be a secret URL in the wrong argument.
Result<void> check_alert_name(std::string_view name);
// The error for a valid name that no destination has.
Error no_such_alert(std::string_view name);

// Builds the command that adds or changes a destination. It has no body if nothing would change.
// `changes_url` is set if a stored destination gets another URL or format. Any thread.
Result<proto::Command> plan_alert(const meta::View& view, const Context& context,
                                  const AlertChange& change, bool* changes_url);
// Builds the command that removes a destination. It has no body if there is none of this name. Any
// thread.
Result<proto::Command> plan_alert_removal(const meta::View& view, const std::string& name);

// Sends a test, or to a heartbeat its usual request. A closed egress gate is a failed delivery. Use
// it on the control event loop.
runtime::Task<PostOutcome> send_alert_test(const Context* context, AlertDestination destination);

// What a failed test of a new URL means.
enum class AlertTesting : std::uint8_t { kSkipped, kRefuses, kWarns };

struct AlertCommit {
    proto::Answer answer{};               // SETTING_CHANGED: somebody else was faster
    std::vector<std::string> warnings{};  // who could not be reached, for people
};
// Tests the new URL, tells the old destination, and then proposes `command`, which one of the
// functions above has planned. If the old destination cannot be told, it fails with kConflict,
// unless the caller of `changes` has a shell on a node. `own` are the destinations of this node's
// settings. Use it on the control event loop.
runtime::Task<Result<AlertCommit>> commit_alert(const Context* context,
                                                meta::AttributingGroup* changes,
                                                proto::Command command,
                                                std::vector<AlertDestination> own,
                                                AlertTesting testing);

// Tells the destinations of alarms, as far as they answer, if `command` removes or lengthens the
// expected write of a bucket. It does nothing for any other command. Call it before the command is
// proposed, on the control event loop.
runtime::Task<Result<void>> announce_expected_write(const Context* context,
                                                    meta::AttributingGroup* changes,
                                                    const proto::Command* command,
                                                    std::vector<AlertDestination> own);

}  // namespace hamster::feed
