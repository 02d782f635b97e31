// Carries out one step of advice, as the command that its text names does. Every question is
// answered with yes.
#pragma once

#include <string>

#include "base/advice.h"
#include "operator/site.h"

namespace hamster::simulation::racks {

// An alarm, or the reason why a node does not start.
struct Symptom {
    std::string name;  // with its subject
    base::Advice advice;
    Host* host = nullptr;  // the machine that it is about, else the one that reports it
    Bay* disk = nullptr;   // null unless it is about one disk
};

// An error says that the step was refused, or that there was nothing to do.
Result<void> carry_out(Site& site, base::Remedy remedy, const Symptom& symptom);

}  // namespace hamster::simulation::racks
