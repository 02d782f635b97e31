#include "admin/alarms/key_watch.h"

#include <utility>

#include "base/log.h"

namespace hamster::admin {

using runtime::Task;

namespace {
constexpr runtime::Micros kNap = std::chrono::milliseconds(200);  // how late stop() may be noticed
constexpr int kNaps = 15;                                         // between two looks
constexpr runtime::Micros kAlarmAgainAfter = std::chrono::hours(1);  // in the log
}  // namespace

KeyWatch::KeyWatch(runtime::World* control, meta::Replica* replica, keys::KeyRing* ring,
                   KeyAlarms* alarms, base::Metrics* metrics)
    : control_(control),
      replica_(replica),
      ring_(ring),
      alarms_(alarms),
      alarm_(&metrics->gauge("hamster_key_service_alarm",
                             "1 while Vault fails, or its token has ended or will end soon")),
      token_end_(
          &metrics->gauge("hamster_key_service_token_end_seconds",
                          "When the token of Vault ends unless it is renewed; 0: not known")) {}

void KeyWatch::start() {
    const crypto::KeyWrappers& wrappers = ring_->wrappers();
    if (wrappers.present == nullptr && wrappers.older.empty()) return;
    runtime::spawn(control_->executor, gate_, "master keys", loop());
    runtime::spawn(control_->executor, gate_, "master keys of others", follow_up_loop());
    for (crypto::KeyWrapper* const wrapper : wrappers.all()) {
        runtime::spawn(control_->executor, gate_, "key service", keep_access(wrapper));
    }
}

std::string KeyWatch::alarm() const {
    for (const crypto::KeyWrapper* const wrapper : ring_->wrappers().all()) {
        if (std::string text = wrapper->state().alarm; !text.empty()) return text;
    }
    return {};
}

std::uint64_t KeyWatch::token_end_ms() const {
    std::uint64_t first_ms = 0;
    for (const crypto::KeyWrapper* const wrapper : ring_->wrappers().all()) {
        const std::uint64_t end_ms = wrapper->state().token_end_ms;
        if (end_ms != 0 && (first_ms == 0 || end_ms < first_ms)) first_ms = end_ms;
    }
    return first_ms;
}

void KeyWatch::set_gauges() {
    token_end_->set(static_cast<std::int64_t>(token_end_ms() / 1000));
    alarm_->set(alarm().empty() ? 0 : 1);
}

Task<void> KeyWatch::keep_access(crypto::KeyWrapper* wrapper) {
    std::string logged;
    runtime::Time logged_at;
    while (!stopping_) {
        co_await wrapper->keep_access(control_);
        set_gauges();
        const std::string text = wrapper->state().alarm;
        const runtime::Time now = control_->clock.now();
        if (text.empty() && !logged.empty()) {
            LOG_INFO("node", "the alarm about the {} has ended", wrapper->name());
        } else if (!text.empty() && (text != logged || now - logged_at >= kAlarmAgainAfter)) {
            LOG_ERROR("node", "{}", text);
            logged_at = now;
        }
        logged = text;
        co_await control_->clock.sleep(kNap);
    }
}

Task<void> KeyWatch::loop() {
    while (!stopping_) {
        const std::uint64_t changes = replica_->master_key_changes();
        co_await ring_->unlock_all(replica_->here());
        for (int i = 0; i < kNaps && !stopping_; ++i) {
            co_await control_->clock.sleep(kNap);
            if (replica_->master_key_changes() != changes) break;
        }
    }
}

Task<void> KeyWatch::follow_up_loop() {
    while (!stopping_) {
        co_await alarms_->follow_up();
        co_await control_->clock.sleep(kNap);
    }
}

Task<void> KeyWatch::stop() {
    stopping_ = true;
    co_await gate_.close();
}

}  // namespace hamster::admin
