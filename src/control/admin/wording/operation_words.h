// The audit log's sentence for an admin operation, or for a command that the cluster proposes by
// itself. It is used where the kind of the record has no better one. Does no I/O.
#pragma once

#include <string_view>

namespace hamster::admin::wording {

struct OperationWords {
    // The words apply to a request whose argument `do` has this value; "off" also matches a request
    // with the switch `off`. An empty mode stands for all other requests.
    std::string_view mode;
    std::string_view words;  // {} stands for what the operation was about
    // If the request had `argument`, `more_words` follow, with its value in place of their {}.
    std::string_view argument = {};
    std::string_view more_words = {};
};

// Returns null if there are none, as for an operation of a later release.
const OperationWords* words_of_operation(std::string_view operation, std::string_view mode);

}  // namespace hamster::admin::wording
