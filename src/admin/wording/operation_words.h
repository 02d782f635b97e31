// What the audit log says that an operation did, if no kind of record has better words. A test
// holds it against the table of operations. Pure.
#pragma once

#include <string_view>

namespace hamster::admin::wording {

struct OperationWords {
    std::string_view operation;
    std::string_view words;  // {} is what the operation was about
    // These follow if the request had this argument, which is their {}.
    std::string_view argument = {};
    std::string_view more_words = {};
};

// Null: there are none. `mode` is the request's argument `do`, or "off" if it has that switch.
const OperationWords* words_of_operation(std::string_view operation, std::string_view mode);

}  // namespace hamster::admin::wording
