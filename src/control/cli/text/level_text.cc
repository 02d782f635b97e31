#include "cli/text/level_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>

namespace hamster::cli {

std::string level_text(const admin::Releases& upgrade) {
    if (!upgrade.next_level) return {};
    const std::string why = fmt::format("{}", fmt::join(upgrade.next_level->waits_for, ", "));
    return fmt::format(
        "The cluster is at level {}. It goes to level {} by itself{}.\n"
        "Until then each node can go back to the release it ran before; afterwards it cannot.\n",
        upgrade.level, upgrade.next_level->level,
        why.empty() ? " now" : " and waits for this: " + why);
}

std::string releases_text(const admin::Releases& upgrade) {
    if (upgrade.releases.size() < 2) return {};
    std::string text;
    for (const auto& [release, nodes] : upgrade.releases) {
        text +=
            fmt::format("{}{} on {}", text.empty() ? "" : "; ", release, fmt::join(nodes, ", "));
    }
    return text;
}

}  // namespace hamster::cli
