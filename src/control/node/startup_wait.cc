#include "node/startup_wait.h"

#include <boost/json/serialize.hpp>
#include <utility>

#include "admin/control_socket.h"
#include "admin/ops/repair_plan.h"
#include "base/log.h"

namespace hamster::node {

using runtime::Task;

namespace {

constexpr runtime::Micros kLogChangeAfter = std::chrono::seconds(2);
constexpr runtime::Micros kLogRepeatAfter = std::chrono::seconds(60);

}  // namespace

Task<Result<void>> StartupWait::pause(std::string why, runtime::Micros time, Reason reason) {
    if (!why.empty()) say(std::move(why), reason);
    const runtime::Stop never;
    const runtime::Stop* const stop = options_->stop != nullptr ? options_->stop : &never;
    const bool goes_on = co_await stop->sleep(&control_->clock, time);
    if (!goes_on) co_return fail(Code::kClosed, "stopped while it waited for its peers");
    co_return Result<void>{};
}

void StartupWait::say(std::string why, Reason reason) {
    if (why != why_ && options_->on_waiting) options_->on_waiting(why, reason);
    why_ = std::move(why);
    reason_ = reason;
    const runtime::Micros silent = control_->clock.now() - last_logged_at_;
    if (silent >= kLogRepeatAfter) {
        LOG_WARN("node", "{}", why_);
    } else if (why_ != last_logged_ && (last_logged_.empty() || silent >= kLogChangeAfter)) {
        LOG_INFO("node", "{}", why_);
    } else {
        return;
    }
    last_logged_ = why_;
    last_logged_at_ = control_->clock.now();
}

Task<admin::HttpResponse> StartupWait::handle(admin::HttpRequest /*request*/) {
    admin::HttpResponse answer;
    answer.body = "ok\n";
    co_return answer;
}

std::optional<admin::HttpResponse> StartupWait::refusal_at(std::string_view path) const {
    if (path == "/healthz") return std::nullopt;
    admin::HttpResponse answer;
    answer.status = 503;
    if (path.starts_with("/v1/")) {
        answer.content_type = "application/json";
        answer.body = boost::json::serialize(
            admin::to_json(admin::Failure{"unavailable", "the node is starting: " + why_,
                                          std::string(admin::reason_name(reason_))}));
    } else {
        answer.body = "starting: " + why_ + "\n";
    }
    return answer;
}

Result<std::unique_ptr<runtime::Listener>> listen_for_admin(runtime::World* control,
                                                            const std::string& address) {
    constexpr std::string_view kWhere = "the admin address (-admin) cannot be used";
    auto free = control->network.check_free(address);
    if (!free) return fail(std::move(free).error(), kWhere);
    auto listener = control->network.listen(address, nullptr);
    if (!listener) return fail(std::move(listener).error(), kWhere);
    return listener;
}

}  // namespace hamster::node
