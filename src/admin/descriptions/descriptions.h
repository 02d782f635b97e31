// What the fields of the admin API mean, for the OpenAPI document. The texts are in the other
// headers of this folder, so that a better wording compiles little. Their form:
//
//     DrainRequest RemoveRequest
//       node: The name of the node. A line that is indented further
//         goes on with the text.
//       state [up|down]: The values of an answer may stand in brackets.
//
// A heading names the structs that its lines are for; * is any other. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hamster::admin {

struct FieldDescription {
    std::vector<std::string_view> messages{};
    std::string_view field{};
    std::vector<std::string_view> values{};
    std::string text{};
};

std::span<const FieldDescription> field_descriptions();
// Without a text if there is none.
FieldDescription description_of(std::string_view message, std::string_view field);

}  // namespace hamster::admin
