// Answers the questions of `hamster repair` as a person does who knows what has happened to the
// machines, and who has the backups and spare disks at hand. That person accepts every loss.
#pragma once

#include "operator/site.h"
#include "repair/questions.h"

namespace hamster::simulation::racks {

// `first` is the first site, which may be `site` itself. For a question about a path, it puts the
// disk or the files there.
repair::Answer answer_truthfully(Site& site, const Site& first, Host& host,
                                 const repair::Question& question);

}  // namespace hamster::simulation::racks
