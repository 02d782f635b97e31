// The alarms that stand, for the metric and the log. An alarm begins when it has been found for
// some seconds without a break, and ends when it has not been found for some seconds. So a short
// flicker neither begins nor ends one. Pure: times come in as values.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/alarms/alarm.h"
#include "runtime/world.h"

namespace hamster::admin {

class StandingAlarms {
  public:
    static constexpr runtime::Micros kBeginsAfter = std::chrono::seconds(3);
    static constexpr runtime::Micros kEndsAfter = std::chrono::seconds(5);

    struct Changes {
        std::vector<Alarm> begun;
        std::vector<Alarm> ended;
    };
    // `found`: all that there are at `now`.
    Changes update(const std::vector<Alarm>& found, runtime::Time now);
    [[nodiscard]] std::vector<Alarm> standing() const;

  private:
    struct Entry {
        Alarm alarm;  // as it was found last
        runtime::Time first_found;
        runtime::Time last_found;
        bool stands = false;
    };
    std::map<std::pair<std::string, std::string>, Entry> entries_;  // by name and subject
};

}  // namespace hamster::admin
