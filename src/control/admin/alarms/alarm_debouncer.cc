#include "admin/alarms/alarm_debouncer.h"

namespace hamster::admin {

AlarmDebouncer::Changes AlarmDebouncer::update(const std::vector<Alarm>& found, runtime::Time now) {
    Changes changes;
    for (const Alarm& alarm : found) {
        const auto [at, is_new] = entries_.try_emplace({alarm.name, alarm.subject});
        Entry& entry = at->second;
        if (is_new) entry.first_found = now;
        entry.last_found = now;
        const bool has_worsened = alarm.severity == kCritical && entry.alarm.severity != kCritical;
        entry.alarm = alarm;
        if (entry.is_active ? !has_worsened : now - entry.first_found < kBeginsAfter) continue;
        entry.is_active = true;
        changes.begun.push_back(alarm);
    }
    std::erase_if(entries_, [&changes, now](const auto& named) {
        const Entry& entry = named.second;
        // An alarm begins only if every update has found it, so one miss restarts its wait.
        if (!entry.is_active) return entry.last_found != now;
        if (now - entry.last_found < kEndsAfter) return false;
        changes.ended.push_back(entry.alarm);
        return true;
    });
    return changes;
}

std::vector<Alarm> AlarmDebouncer::active_alarms() const {
    std::vector<Alarm> alarms;
    for (const auto& [name, entry] : entries_) {
        if (entry.is_active) alarms.push_back(entry.alarm);
    }
    return alarms;
}

}  // namespace hamster::admin
