// A result in words, with a severity, as a part of a JSON response. It says how an import or the
// verification of a replica has ended, or whether a second site is ready. The command line and the
// web console both show it, so they use the same words.
#pragma once

#include <string>

#include "admin/fields.h"

namespace hamster::admin {

struct ReportVerdict {
    std::string tone{};
    std::string title{};  // without a full stop. It may quote another store
    std::string text{};
    Fields fields() {
        return {Field("tone", &tone, "How good the result is.")
                    .values("ok|info|neutral|warning|danger"),
                {"title", &title, "The result in a few words. It may quote another store."},
                {"text", &text, "More about the result, for people."}};
    }
};

}  // namespace hamster::admin
