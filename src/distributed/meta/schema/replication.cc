#include "meta/schema/replication.h"

#include <algorithm>

#include "meta/schema/feed.h"
#include "meta/schema/origin.h"
#include "meta/schema/site_versions.h"

namespace hamster::meta {

namespace {

bool rule_selects(const proto::Replication::Rule& rule, std::string_view key,
                  const proto::Version& version) {
    if (!rule.is_enabled() || !key.starts_with(rule.prefix())) return false;
    return std::ranges::all_of(rule.tags(), [&version](const proto::Pair& wanted) {
        return std::ranges::any_of(version.headers().tags(), [&wanted](const proto::Pair& tag) {
            return tag.name() == wanted.name() && tag.value() == wanted.value();
        });
    });
}

}  // namespace

bool is_remote_name(std::string_view name) { return is_webhook_name(name); }

std::vector<std::uint64_t> links_of(const proto::Replication& rules) {
    std::vector<std::uint64_t> links;
    for (const auto& rule : rules.rules()) links.push_back(rule.link());
    std::ranges::sort(links);
    links.erase(std::ranges::unique(links).begin(), links.end());
    return links;
}

bool is_wanted(const proto::Replication& rules, std::uint64_t link, std::string_view key,
               const proto::Version& version) {
    const proto::Replication::Rule* const of_site = site_rule_of(rules);
    if (of_site != nullptr && of_site->link() == link) return true;
    if (is_replica(version) || version.is_of_lifecycle()) return false;
    const proto::Replication::Rule* first = nullptr;
    for (const auto& rule : rules.rules()) {
        if (rule.link() != link || !rule_selects(rule, key, version)) continue;
        if (first == nullptr || rule.priority() > first->priority()) first = &rule;
    }
    if (first == nullptr) return false;
    if (!version.has_origin() && made_stamp_of(version) < first->since_ms()) return false;
    return !version.delete_marker() || first->copies_markers();
}

const proto::Copy* copy_of(const proto::Version& version, std::uint64_t link) {
    const auto found = std::ranges::find(version.copies(), link, &proto::Copy::link);
    return found == version.copies().end() ? nullptr : &*found;
}

bool wants_markers(const proto::Replication& rules, std::uint64_t link, std::string_view key) {
    proto::Version marker;
    marker.set_delete_marker(true);
    marker.set_modified_ms(UINT64_MAX);
    return is_wanted(rules, link, key, marker);
}

}  // namespace hamster::meta
