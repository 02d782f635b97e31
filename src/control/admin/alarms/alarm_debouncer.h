// Debounces alarms for the metric and the log, like the `for` clause of a Prometheus rule. An alarm
// becomes active when its condition has held for `kBeginsAfter` without a break, and ends when the
// condition has been absent for `kEndsAfter`. So a short flicker neither begins nor ends one. The
// caller passes the time in; there is no I/O.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/alarms/alarm.h"
#include "runtime/world.h"

namespace hamster::admin {

class AlarmDebouncer {
  public:
    static constexpr runtime::Micros kBeginsAfter = std::chrono::seconds(3);
    static constexpr runtime::Micros kEndsAfter = std::chrono::seconds(5);

    struct Changes {
        std::vector<Alarm> begun;  // also those that were active, and have become critical
        std::vector<Alarm> ended;
    };
    // `found` holds all alarms whose conditions hold at `now`.
    Changes update(const std::vector<Alarm>& found, runtime::Time now);
    // Returns the active alarms.
    [[nodiscard]] std::vector<Alarm> active_alarms() const;

  private:
    struct Entry {
        Alarm alarm;  // as it was found last
        runtime::Time first_found;
        runtime::Time last_found;
        bool is_active = false;
    };
    std::map<std::pair<std::string, std::string>, Entry> entries_;  // by name and subject
};

}  // namespace hamster::admin
