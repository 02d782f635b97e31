// Renders an admin::Sentence for a terminal. A Sentence is a message made of typed phrases, which
// keeps users' text, such as object keys, apart from the wording around it. That text is escaped,
// so it stays on one line and cannot break out of its quotes. Pure.
#pragma once

#include <string>

#include "admin/wording/sentence.h"

namespace hamster::cli {

std::string sentence_text(const admin::Sentence& sentence);

}  // namespace hamster::cli
