#include "cli/text/level_text.h"

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "cli/json_fields.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

std::string joined(const json::value& list, std::string_view between) {
    std::string text;
    if (!list.is_array()) return text;
    for (const json::value& one : list.get_array()) {
        if (!text.empty()) text += between;
        if (one.is_string()) text += std::string_view(one.get_string());
    }
    return text;
}

}  // namespace

std::string level_text(const json::object& answer) {
    const json::value* value = answer.if_contains("next_level");
    const json::object* next = value == nullptr ? nullptr : value->if_object();
    if (next == nullptr) return {};
    const json::value* waits = next->if_contains("waits_for");
    const std::string why = waits == nullptr ? std::string() : joined(*waits, ", ");
    return fmt::format(
        "The cluster is at level {}. It goes to level {} by itself{}.\n"
        "Until then each node can go back to the release it ran before; afterwards it cannot.\n",
        number_of(answer, "level"), number_of(*next, "level"),
        why.empty() ? " now" : " and waits for this: " + why);
}

std::string releases_text(const json::object& answer) {
    const json::value* value = answer.if_contains("releases");
    const json::object* releases = value == nullptr ? nullptr : value->if_object();
    if (releases == nullptr || releases->size() < 2) return {};
    std::string text;
    for (const auto& [release, nodes] : *releases) {
        text += fmt::format("{}{} on {}", text.empty() ? "" : "; ", std::string_view(release),
                            joined(nodes, ", "));
    }
    return text;
}

}  // namespace hamster::cli
