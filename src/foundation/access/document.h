// Parses the JSON of a policy document into a tree, as the first stage of parse_policy(). Unlike
// Boost.JSON's values, the tree keeps the line on which each part begins, for error messages, and
// keeps duplicate member names, so that they can be rejected. No I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.h"

namespace hamster::access {

struct Node {
    enum class Kind : std::uint8_t { kNull, kScalar, kText, kList, kObject };
    Kind kind = Kind::kNull;
    Line line;
    std::string name;              // the member's name, if the node is in an object
    std::string text;              // a string, or a number or boolean as written
    std::vector<Node> items = {};  // the children of a list or an object

    [[nodiscard]] const Node* find(std::string_view member) const;  // null: there is none
};

// Returns the document's top-level object. A leading byte order mark is skipped.
PolicyResult<Node> read_document(std::string_view json, PolicyKind kind);

}  // namespace hamster::access
