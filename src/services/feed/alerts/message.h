// One alert, before it is put into the format of its destination: the news about any number of
// alarms, a test, or the announcement of a change. No I/O.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hamster::feed {

struct AlertItem {
    enum class Event : std::uint8_t {
        kBegan,
        kWorsened,
        kContinues,  // the daily reminder
        kEnded,
        kCameAndWent,  // it began and ended while the destination could not be reached
    };
    Event event = Event::kBegan;
    // These as in admin::Alarm. The last three are empty for an alarm that has ended.
    std::string name = {};
    std::string severity = {};
    std::string subject = {};
    std::string text = {};
    std::string meaning = {};
    std::string action = {};
    std::string manual = {};
    std::uint64_t began_ms = 0;
    bool is_flapping = false;
};

struct AlertMessage {
    enum class Kind : std::uint8_t { kAlarms, kTest, kChange };
    Kind kind = Kind::kAlarms;
    std::vector<AlertItem> items = {};  // only of kAlarms; the worst first
    std::uint64_t active = 0;           // how many warnings and critical alarms there are now
    std::string change = {};            // only of kChange: a sentence that says who changes what
};

}  // namespace hamster::feed
