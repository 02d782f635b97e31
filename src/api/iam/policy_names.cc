#include "iam/policy_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/encoding.h"

namespace hamster::iam {

namespace {

bool is_character_of_iam(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("_+=,.@-").contains(c);
}

bool is_visible_text(std::string_view text) {
    const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7F; };
    return base::is_valid_utf8(text) && std::ranges::none_of(text, is_control);
}

}  // namespace

std::string policy_name_for_group(std::string_view group) {
    std::string name;
    for (const char c : group) {
        name += is_character_of_iam(c) ? std::string(1, c)
                                       : fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
    return name;
}

bool is_encoded_policy_name(std::string_view name) {
    if (!name.contains('%')) return false;
    const auto group = base::uri_decode(name);
    return group && is_visible_text(*group) && policy_name_for_group(*group) == name;
}

std::string stored_policy_name(std::string_view typed) {
    return is_encoded_policy_name(typed) ? std::string(typed) : policy_name_for_group(typed);
}

std::string typed_policy_name(std::string_view stored) {
    std::string group = base::uri_decode(stored).value_or("");
    // mc takes such a name for an ARN.
    const bool is_clear = stored_policy_name(group) == stored && !group.starts_with("arn:");
    return is_clear ? group : std::string(stored);
}

}  // namespace hamster::iam
