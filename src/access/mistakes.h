// Valid policies that give more than their author can have meant: a Deny with a misspelled name,
// and a role for everybody at a public provider. Pure; any thread.
#pragma once

#include <span>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

// Only for what somebody writes now. To refuse a stored, imported or followed policy would take
// its other statements away, too.
PolicyResult<> check_mistakes(const Policy& policy);

// One that Hamster knows.
bool matches_an_action(const Pattern& action);

// The condition keys that a request can have, beside those of S3 and the claims of providers. One
// that ends with a slash takes any tag.
std::span<const std::string_view> keys_of_requests();

// Only certain people's tokens meet it. The audience is the same for all who use a client.
bool chooses_people(const Condition& condition);

}  // namespace hamster::access
