#include "sites/drill/model.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/encoding.h"

namespace hamster::simulation::sites {

namespace {

constexpr std::uint64_t kSimulatedDayMs = 2000;

// The facts of an entry begin with its date.
bool is_due(const Expiry& rule, const Seen& seen, const Picture& at) {
    return may_end(rule, seen.entry.key) &&
           seen.entry.facts < base::iso8601(at.taken_ms - rule.days * kSimulatedDayMs + 1);
}

// Empty: nothing.
std::string_view what_differs(const Seen& original, const Seen& copy, const Terms& terms) {
    const auto counts = [&terms](const char* word) { return !terms.accepted.contains(word); };
    if (copy.entry.facts != original.entry.facts) return "is listed otherwise";
    if (copy.tags != original.tags && counts("refused-versions")) return "has other tags";
    if (is_weaker(copy.lock, original.lock) && counts("locks")) return "has a weaker lock";
    if (!original.lock.mode.empty() && copy.lock.mode != original.lock.mode && counts("locks")) {
        return "has a lock of another mode";
    }
    if (original.is_lost() && terms.sees_lost_originals) return "is lost at the first site";
    if (original.status != 200) return "";
    if (copy.status != 200)
        return copy.is_lost() || counts("refused-master-key") ? "cannot be read" : "";
    if (copy.bytes != original.bytes) return "has other bytes";
    if (copy.properties != original.properties) return "has other headers";
    if (copy.encryption != original.encryption && !copy.bytes.empty() && counts("encryption")) {
        return "is encrypted otherwise";
    }
    return "";
}

// A marker of a lifecycle rule, or what is left of one.
bool may_have_expired(const std::string& key, const Seen* marker, const Terms& terms) {
    return terms.unsent.ends_current && may_end(terms.unsent, key) &&
           (marker == nullptr || !terms.client_markers.contains(marker->name()));
}

bool may_be_missing(const Seen& original, const Picture& second, const Terms& terms) {
    if (!original.entry.is_marker) return is_due(terms.there, original, second);
    return !terms.rule.has_markers || may_end(terms.there, original.entry.key) ||
           may_have_expired(original.entry.key, &original, terms);
}

// The marker is named, because a key that was absent before a report and has expired after it is no
// lasting difference.
std::string served(const Picture& picture, const std::string& key) {
    if (const Seen* const current = picture.current(key)) return current->entry.id;
    const Seen* const marker = picture.newest(key);
    return marker == nullptr ? "nothing" : "the marker " + marker->entry.id;
}

bool serves_the_same(const std::string& key, const Picture& first, const Picture& second,
                     const Terms& terms) {
    const Seen* const original = first.current(key);
    const Seen* const copy = second.current(key);
    const Seen* const top = second.newest(key);
    if (top != nullptr && first.find(top->name()) == nullptr &&
        terms.accepted.contains("deleted")) {
        return true;
    }
    if (original == nullptr) {
        return copy == nullptr || !terms.rule.has_markers ||
               may_have_expired(key, first.newest(key), terms);
    }
    if (copy != nullptr) return copy->entry.id == original->entry.id;
    if (!terms.there.ends_current || !may_end(terms.there, key)) return false;
    // A version that arrives late is placed below such a marker by its date, even if it is not due.
    if (!terms.sees_expiry_there && top != nullptr && first.find(top->name()) == nullptr)
        return true;
    return terms.accepted.contains("expired") && is_due(terms.there, *original, second);
}

Findings differences_of_buckets(const Picture& first, const Picture& second, const Terms& terms) {
    Findings found;
    if (!second.has_bucket) found.insert("the bucket is missing");
    if (terms.sees_access && second.is_public && !first.is_public)
        found.insert("the copy is public");
    const auto compare = [&](bool is_same, const std::string& what) {
        if (!terms.is_whole_site || is_same || terms.accepted.contains("refused-" + what)) return;
        found.insert("the sites differ in: " + what);
    };
    compare(first.lifecycle == second.lifecycle, "lifecycle");
    compare(first.is_public == second.is_public, "policy");
    compare(first.retention_days == second.retention_days, "object-lock");
    compare(first.working_pairs == second.working_pairs, "identities");
    return found;
}

}  // namespace

bool is_weaker(const Lock& lock, const Lock& than) {
    return (than.is_held && !lock.is_held) || lock.until < than.until ||
           (than.mode == "COMPLIANCE" && lock.mode != than.mode);
}

bool may_end(const Expiry& rule, const std::string& key) {
    return rule.days > 0 && key.starts_with(rule.prefix);
}

Findings differences(const Picture& first, const Picture& second, const Terms& terms) {
    Findings found = differences_of_buckets(first, second, terms);
    const Seen* newer = nullptr;
    for (const Seen& original : first.versions) {
        if (!original.entry.key.starts_with(terms.rule.prefix)) continue;
        const Seen* const copy = second.find(original.name());
        std::string_view what;
        if (copy != nullptr) {
            what = newer != nullptr && copy < newer ? "is out of order"
                                                    : what_differs(original, *copy, terms);
            newer = copy;
        } else if (!may_be_missing(original, second, terms)) {
            what = "is missing";
        }
        if (!what.empty()) found.insert(fmt::format("the {} {}", original.entry.text(), what));
    }
    for (const Picture* picture : {&first, &second}) {
        for (const Seen& seen : picture->versions) {
            const std::string& key = seen.entry.key;
            if (!key.starts_with(terms.rule.prefix) || serves_the_same(key, first, second, terms))
                continue;
            found.insert(fmt::format("for {}, clients get {} in place of {}", key,
                                     served(second, key), served(first, key)));
        }
    }
    return found;
}

Findings harms_to_versions(const Picture& before, const Picture& after, const Consent& consent) {
    Findings found;
    for (const Seen& old : before.versions) {
        const Seen* const now = after.find(old.name());
        const bool may_unlock =
            consent.to.contains("versions") || consent.unlocks.contains(old.name());
        Lock least = may_unlock && old.lock.mode != "COMPLIANCE" ? Lock() : old.lock;
        least.is_held = least.is_held && !may_unlock;
        const bool may_go = consent.removals.contains(old.name()) ||
                            (old.entry.is_marker ? may_end(consent.expiry, old.entry.key)
                                                 : is_due(consent.expiry, old, after));
        std::string_view what;
        if (now == nullptr) {
            if (!may_go || least.exists()) what = "has gone";
        } else if (is_weaker(now->lock, least)) {
            what = "has got a weaker lock";
        } else if (old.status == 200 && now->is_lost()) {
            what = "has lost its bytes";
        }
        if (!what.empty()) found.insert(fmt::format("the {} {}", old.entry.text(), what));
    }
    return found;
}

Findings lost_current_versions(const Picture& first_before, const Picture& first,
                               const Picture& before, const Picture& after) {
    Findings found;
    for (const Seen& old : before.versions) {
        // One that the first site lacked for a while has come back by a recovery or an import.
        if (first_before.find(old.name()) != nullptr &&
            served(first, old.entry.key) == old.entry.id && after.find(old.name()) == nullptr) {
            found.insert(
                fmt::format("the {} has gone, and is current at the first site", old.entry.text()));
        }
    }
    return found;
}

Findings harms_to_bucket(const Picture& before, const Picture& after, const Consent& consent) {
    Findings found;
    const auto judge = [&](bool is_worse, const std::string& what) {
        if (is_worse && !consent.to.contains(what)) found.insert("it has got a worse " + what);
    };
    judge(!after.lifecycle.empty() && after.lifecycle != before.lifecycle, "lifecycle");
    judge(after.is_public && !before.is_public, "policy");
    judge(after.retention_days < before.retention_days, "object-lock");
    if (!after.lifecycle.contains(kEndingTag) || consent.to.contains("lifecycle") ||
        consent.to.contains("versions")) {
        return found;
    }
    for (const Seen& old : before.versions) {
        if (old.entry.is_marker || old.tags.contains(kEndingTag)) continue;
        const Seen* const now = after.find(old.name());
        if (now == nullptr ||
            (now->tags.contains(kEndingTag) && may_end(consent.expiry, old.entry.key))) {
            found.insert(fmt::format("the {} has come under a lifecycle rule", old.entry.text()));
        }
    }
    return found;
}

}  // namespace hamster::simulation::sites
