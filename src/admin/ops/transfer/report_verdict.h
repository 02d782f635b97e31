// How an import or a comparison has ended, in the words that the CLI and the console show.
#pragma once

#include <string>

#include "admin/fields.h"

namespace hamster::admin {

struct ReportVerdict {
    std::string tone{};   // ok, info, neutral, warning or danger
    std::string title{};  // without a full stop. It may quote another store
    std::string text{};
    Fields fields() { return {{"tone", &tone}, {"title", &title}, {"text", &text}}; }
};

}  // namespace hamster::admin
