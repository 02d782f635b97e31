// The beginning of `hamster status`: the one sentence, and the alarms with what to do. Pure.
#pragma once

#include <string>

#include "admin/alarms/alarm.h"

namespace hamster::cli {

// Paragraphs, each followed by an empty line. Alarms of one kind share one.
std::string alarms_text(const admin::Assessment& assessment);

}  // namespace hamster::cli
