// Detects IAM policies that are valid but grant more than their author can have meant. One case is
// a misspelled action or condition key, which makes a Deny ineffective. The other is a trust policy
// that lets every user of a public identity provider, such as GitHub Actions, assume a role. No
// I/O; usable on any thread.
#pragma once

#include <span>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

// Use this only for a policy that somebody is writing now. Rejecting a stored, imported or
// replicated policy would drop its other statements too.
PolicyResult<> check_mistakes(const Policy& policy);

// Whether the pattern matches an action that Hamster knows.
bool matches_an_action(const Pattern& action);

// Returns the condition keys that a request can have, besides those of S3 and the claims of
// identity providers. A key that ends with a slash is followed by any tag name.
std::span<const std::string_view> keys_of_requests();

// Whether only the tokens of certain users meet the condition. A condition on the audience does not
// count, because that is the same for all users of a client.
bool restricts_subjects(const Condition& condition);

}  // namespace hamster::access
