// The phrases with which the audit log describes each admin operation to people. They are used when
// the kind of the audit record has no more specific wording (records.h). A test checks this table
// against the table of operations. No I/O.
#pragma once

#include <string_view>

namespace hamster::admin::wording {

struct OperationWords {
    std::string_view operation;
    std::string_view words;  // {} stands for the subject of the operation
    // If the request had this argument, `more_words` is appended, with the argument's value for {}.
    std::string_view argument = {};
    std::string_view more_words = {};
};

// Returns null if the operation has no phrase. `mode` is the request's argument `do`, or "off" if
// the request has that switch.
const OperationWords* words_of_operation(std::string_view operation, std::string_view mode);

}  // namespace hamster::admin::wording
