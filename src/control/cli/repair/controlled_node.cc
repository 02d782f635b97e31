#include "cli/repair/controlled_node.h"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "admin/ops/repair_plan.h"
#include "base/assert.h"
#include "cli/control_client.h"
#include "cli/ownership.h"
#include "cli/repair/interruption.h"
#include "cli/repair/offline_child.h"
#include "runtime/real/unix_socket.h"

namespace hamster::cli {

namespace {

using repair::NodeProcess;
using repair::Notice;

constexpr std::chrono::milliseconds kLookAtNodeEvery{250};
// A running node closes its control socket while it reopens, and between two tries to start.
constexpr int kLooksAtSilentNode = 20;
// A start that waits without a reason usually goes on soon, or fails.
constexpr int kLooksAtWaitingNode = 40;

constexpr std::string_view kCannotStopNode =
    "Stop the node, because the next step works on its disks, and run `hamster repair` with the "
    "same settings. In a container: `docker "
    "compose stop hamster`, then `docker compose run --rm --use-aliases hamster repair`. If it is "
    "a systemd service, run `hamster repair` as root, which stops and starts it.";

NodeProcess waiting_for(const Error& why) {
    constexpr std::string_view kStarting = "the node is starting";
    std::string_view text = why.reason == Reason::kNodeStarting ? kStarting : why.context;
    if (text.starts_with(fmt::format("{}: ", kStarting))) text.remove_prefix(kStarting.size() + 2);
    const bool has_advice = !admin::reason_name(why.reason).empty();
    return {.state = NodeProcess::State::kWaiting,
            .reason = has_advice ? why.reason : Reason::kNone,
            .text = std::string(text)};
}

}  // namespace

std::string ControlledNode::address() const {
    const auto spare = runtime::real::unix_path(child_ ? child_->spare_address() : "");
    if (child_ && spare && runtime::real::connect_unix(*spare)) return child_->spare_address();
    return address_of_node(args_->at("data-dir"));
}

Result<std::string> ControlledNode::user_of_service() const {
    if (unit_ == nullptr) return std::string();
    TRY_ASSIGN(const UnitProperties unit, unit_->properties());
    return unit.user;
}

Result<std::optional<NodeProcess>> ControlledNode::ask_socket() {
    const bool is_child = child_ && child_->poll();
    const auto status = call_socket_at(address(), admin::operation_of(admin::get_status), "");
    // Only kInvalid is an answer of the node.
    if (!status && status.error().code != Code::kInvalid) {
        if (status.error().code == Code::kTimeout) {
            return fail(Code::kTimeout,
                        "the node runs, but does not answer. A disk may hang: look at `dmesg`. "
                        "Then restart the node, and run `hamster repair` again");
        }
        TRY(check_access(args_->at("data-dir")));
        return std::nullopt;
    }
    NodeProcess node =
        status ? NodeProcess{.state = NodeProcess::State::kServing} : waiting_for(status.error());
    node.is_temporary = is_child && !has_stopped_unit_;
    return node;
}

Result<NodeProcess> ControlledNode::ask_supervisor() {
    if (child_ && child_->poll()) {
        NodeProcess node = waiting_for(child_->last_wait());
        node.is_temporary = !has_stopped_unit_;
        return node;
    }
    if (unit_ == nullptr) return NodeProcess{};
    TRY_ASSIGN(const UnitProperties unit, unit_->properties());
    if (unit.state != UnitProperties::State::kRunning) return NodeProcess{};
    return NodeProcess{.state = NodeProcess::State::kWaiting, .text = unit.status};
}

Result<NodeProcess> ControlledNode::observe() {
    const bool had_answered = std::exchange(has_answered_, false);
    for (int looks = 1;; ++looks) {
        TRY_ASSIGN(const std::optional<NodeProcess> answer, ask_socket());
        has_answered_ = answer.has_value();
        if (answer) return *answer;
        TRY_ASSIGN(const NodeProcess node, ask_supervisor());
        const bool may_answer = had_answered || node.state != NodeProcess::State::kStopped;
        if (!may_answer || looks == kLooksAtSilentNode) return node;
        if (!sleep_unless_interrupted(kLookAtNodeEvery)) return node;
    }
}

Result<std::string> ControlledNode::call(const std::string& route, std::string request) {
    const admin::Operation* const operation =
        admin::operation_at(std::string_view(route).substr(route.find(' ') + 1));
    HAMSTER_ASSERT(operation != nullptr, route);
    if (operation->method == "GET") request.clear();
    TRY_ASSIGN(const boost::json::value answer,
               call_socket_at(address(), *operation, std::move(request)));
    return boost::json::serialize(answer);
}

Result<NodeProcess> ControlledNode::await_start() {
    for (int looks = 0;;) {
        const bool goes_on = sleep_unless_interrupted(kLookAtNodeEvery);
        TRY_ASSIGN(const std::optional<NodeProcess> answer, ask_socket());
        TRY_ASSIGN(const NodeProcess node,
                   answer ? Result<NodeProcess>(*answer) : ask_supervisor());
        if (!node.text.empty()) ++looks;
        if (node.state != NodeProcess::State::kWaiting || node.reason != Reason::kNone ||
            looks == kLooksAtWaitingNode || !goes_on) {
            return node;
        }
        tell_({Notice::Kind::kProgress, "Waiting for the node to start"});
    }
}

Result<void> ControlledNode::start_child(bool accepts_lost_segments) {
    TRY_ASSIGN(const std::string user, user_of_service());
    TRY_ASSIGN(TemporaryNode started,
               TemporaryNode::start(*args_, *terminal_, user, accepts_lost_segments));
    const TemporaryNode& child = child_.emplace(std::move(started));
    const Result<NodeProcess> node = await_start();
    std::optional<Error> refusal;
    if (!node) {
        refusal = node.error();
    } else if (node->state == NodeProcess::State::kStopped) {
        refusal = child.why_ended();
    } else if (node->reason == Reason::kNoNode) {
        // It waits because of -peers, with which the service would make a new node here.
        refusal = Error{Code::kNotFound, node->text, node->reason};
    }
    if (!refusal) return {};
    stop_child();
    return std::unexpected(std::move(*refusal));
}

void ControlledNode::stop_child() {
    if (child_) child_->stop();
    child_.reset();
    has_answered_ = false;
}

Result<void> ControlledNode::start_unit() {
    tell_({Notice::Kind::kStep, "systemctl start " + unit_->name()});
    has_stopped_unit_ = false;
    Result<void> started = unit_->start();
    outlast_interruptions(false);
    return started;
}

Result<void> ControlledNode::stop_unit() {
    TRY_ASSIGN(const UnitProperties unit, unit_->properties());
    if (unit.state == UnitProperties::State::kStopped) return {};
    tell_({Notice::Kind::kStep, "systemctl stop " + unit_->name()});
    has_stopped_unit_ = true;
    outlast_interruptions(true);
    return unit_->stop();
}

// A service tells nobody but its journal why it does not start, so a child tries first.
Result<void> ControlledNode::start(bool accepts_lost_segments) {
    TRY(stop());
    TRY(start_child(accepts_lost_segments));
    // An interruption may have come before the child could find that there is no node. Then only a
    // service that was running before is started, by release().
    if (unit_ == nullptr || is_interrupted()) return {};
    stop_child();
    TRY(start_unit());
    TRY_ASSIGN(const NodeProcess node, await_start());
    if (node.state != NodeProcess::State::kStopped) return {};
    return fail(Code::kPrecondition,
                fmt::format("the node can open its disks, but the service does not start. Its "
                            "port may be in use, or its certificate unreadable: `journalctl -u {}` "
                            "says why",
                            unit_->name()));
}

Result<void> ControlledNode::stop() {
    stop_child();
    if (unit_ != nullptr) {
        TRY(stop_unit());
    }
    TRY_ASSIGN(const std::optional<NodeProcess> other, ask_socket());
    has_answered_ = other.has_value();
    if (other) return fail(Code::kUnsupported, std::string(kCannotStopNode));
    return {};
}

Result<repair::OfflineReport> ControlledNode::run_offline(const repair::OfflineStep& step) {
    TRY_ASSIGN(const std::string user, user_of_service());
    return run_offline_in_child(*args_, *terminal_, user, step,
                                [this] { tell_({Notice::Kind::kProgress, "Reading the disks"}); });
}

Result<void> ControlledNode::release() {
    stop_child();
    return has_stopped_unit_ ? start_unit() : Result<void>{};
}

}  // namespace hamster::cli
