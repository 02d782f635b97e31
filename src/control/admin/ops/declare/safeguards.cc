#include "admin/ops/declare/safeguards.h"

#include <algorithm>

namespace hamster::admin::declare {

namespace {

using Rule = proto::Lifecycle::Rule;

bool matches_all_of(const Rule& wide, const Rule& narrow) {
    const auto is_asked = [&narrow](const proto::Pair& tag) {
        return std::ranges::any_of(narrow.tags(), [&tag](const proto::Pair& other) {
            return other.name() == tag.name() && other.value() == tag.value();
        });
    };
    return narrow.prefix().starts_with(wide.prefix()) &&
           std::ranges::all_of(wide.tags(), is_asked) &&
           (!wide.has_larger_than() ||
            (narrow.has_larger_than() && narrow.larger_than() >= wide.larger_than())) &&
           (!wide.has_smaller_than() ||
            (narrow.has_smaller_than() && narrow.smaller_than() <= wide.smaller_than()));
}

bool deletes_older(const Rule& rule) {
    return rule.has_noncurrent_days() || rule.has_newer_versions();
}

}  // namespace

bool is_weaker(const proto::ObjectLock& next, const proto::ObjectLock& now) {
    if (now.mode() == proto::RETENTION_COMPLIANCE && next.mode() != now.mode()) return true;
    if (now.years() != 0 && next.years() != 0) return next.years() < now.years();
    // Leap days count for the lock that is there.
    return next.days() + next.years() * 365 <
           now.days() + now.years() * 365 + (now.years() + 3) / 4;
}

const Rule* rule_that_deletes_more(const proto::Lifecycle& next, const proto::Lifecycle& now) {
    for (const Rule& rule : next.rules()) {
        bool of_current = rule.has_days() || rule.has_date_ms();
        bool of_older = deletes_older(rule);
        for (const Rule& old : now.rules()) {
            if (!old.is_enabled() || !matches_all_of(old, rule)) continue;
            if (rule.has_days() ? old.has_days() && old.days() <= rule.days()
                                : old.has_date_ms() && old.date_ms() <= rule.date_ms()) {
                of_current = false;
            }
            if (deletes_older(old) && old.noncurrent_days() <= rule.noncurrent_days() &&
                old.newer_versions() <= rule.newer_versions()) {
                of_older = false;
            }
        }
        if (rule.is_enabled() && (of_current || of_older)) return &rule;
    }
    return nullptr;
}

}  // namespace hamster::admin::declare
