// Writes a sentence for a terminal. Users' text stays text, and on one line. Pure.
#pragma once

#include <string>

#include "admin/wording/sentence.h"

namespace hamster::cli {

std::string sentence_text(const admin::Sentence& sentence);

}  // namespace hamster::cli
