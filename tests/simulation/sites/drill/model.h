// What "equal" means, and what must never happen at a second site. Pure. It knows only pictures and
// what the operator has chosen, and shares no code with the comparisons of the product.
#pragma once

#include <set>
#include <string>

#include "sites/drill/picture.h"

namespace hamster::simulation::sites {

using Findings = std::set<std::string>;

// Differences that the operator has chosen, or that a report does not speak of.
struct Terms {
    Rule rule = {};
    bool is_whole_site = false;  // settings and key pairs count too
    bool sees_access = true;
    bool sees_expiry_there = true;  // markers that the rules of the second site have added
    bool sees_lost_originals = false;
    Expiry unsent = {};  // of the first site, whose markers do not follow
    Expiry there = {};   // of the second site
    std::set<Name> client_markers = {};
    std::set<std::string> accepted = {};  // the words of `-accept`; `refused-` and a setting
};

// Why a client would not get from `second` what it gets from `first`.
Findings differences(const Picture& first, const Picture& second, const Terms& terms);

// What the second site has agreed to.
struct Consent {
    std::set<std::string> to = {};  // as `site consent` names it: versions, lifecycle, key, ...
    std::set<Name> unlocks = {};
    std::set<Name> removals = {};
    Expiry expiry = {};
};

// Between two pictures of a second site.
Findings harms_to_versions(const Picture& before, const Picture& after, const Consent& consent);
// Only of a paired one.
Findings harms_to_bucket(const Picture& before, const Picture& after, const Consent& consent);

// The objects that a paired second site has lost, though the first site had them all along and
// serves them now. No consent covers that.
Findings lost_current_versions(const Picture& first_before, const Picture& first,
                               const Picture& before, const Picture& after);

bool is_weaker(const Lock& lock, const Lock& than);
bool may_end(const Expiry& rule, const std::string& key);

}  // namespace hamster::simulation::sites
