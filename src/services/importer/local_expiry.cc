#include "importer/local_expiry.h"

#include <algorithm>

namespace hamster::importer {

namespace {

using ExpiryRule = proto::Lifecycle::Rule;

// Whether `wide` acts on every version that the filter of `narrow` selects.
bool selects_all_of(const ExpiryRule& wide, const ExpiryRule& narrow) {
    const auto is_demanded = [&narrow](const proto::Pair& tag) {
        return std::ranges::any_of(narrow.tags(), [&tag](const proto::Pair& other) {
            return other.SerializeAsString() == tag.SerializeAsString();
        });
    };
    return wide.is_enabled() && narrow.prefix().starts_with(wide.prefix()) &&
           std::ranges::all_of(wide.tags(), is_demanded) &&
           (!wide.has_larger_than() ||
            (narrow.has_larger_than() && narrow.larger_than() >= wide.larger_than())) &&
           (!wide.has_smaller_than() ||
            (narrow.has_smaller_than() && narrow.smaller_than() <= wide.smaller_than()));
}

}  // namespace

bool expires_earlier(const ExpiryRule& own, const proto::Lifecycle& source) {
    if (!own.is_enabled()) return false;
    bool by_age = own.has_days();
    bool by_date = own.has_date_ms();
    bool as_noncurrent = own.has_noncurrent_days();
    for (const ExpiryRule& rule : source.rules()) {
        if (!selects_all_of(rule, own)) continue;
        if (rule.has_days() && rule.days() <= own.days()) by_age = false;
        if (rule.has_date_ms() && rule.date_ms() <= own.date_ms()) by_date = false;
        if (rule.has_noncurrent_days() && rule.noncurrent_days() <= own.noncurrent_days() &&
            rule.newer_versions() <= own.newer_versions()) {
            as_noncurrent = false;
        }
    }
    return by_age || by_date || as_noncurrent;
}

}  // namespace hamster::importer
