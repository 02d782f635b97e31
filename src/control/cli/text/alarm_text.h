// Formats the beginning of `hamster status`: a one-sentence summary of the cluster's health, and
// then the active alarms (current problems), each with its meaning and what to do about it. Pure.
#pragma once

#include <string>
#include <string_view>

#include "admin/alarms/alarm.h"

namespace hamster::cli {

inline constexpr std::string_view kNobodyIsTold =
    "Nobody is told of alarms. Add a destination: hamster alert add NAME URL";

// Paragraphs, each followed by an empty line. Alarms of one kind share one.
std::string alarms_text(const admin::Assessment& assessment);

}  // namespace hamster::cli
