// The Principal element of a bucket policy or of a role's trust policy: parses the principals that
// a statement names, and matches them against the caller of a request. No I/O. The forms are those
// of AWS:
// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_principal.html
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "access/caller.h"

namespace hamster::access {

struct Principal {
    enum class Kind : std::uint8_t {
        kEveryone,
        kAccount,  // `text` is the account's number
        kArn,
        kId,  // the unique id of a user or role, such as AIDACKCEVSQ6C2EXAMPLE
        kCanonicalUser,
        kFederated,
        kService,
    };
    Kind kind = Kind::kEveryone;
    std::string text;
    bool operator==(const Principal&) const = default;
};

// `type` is AWS, CanonicalUser, Federated or Service. nullopt: AWS knows no such principal.
std::optional<Principal> parse_principal(std::string_view type, std::string_view text);

// A bit set of the levels at which a caller can be named. A caller is several principals at once:
// its account, its role if it is a session, and itself. A larger value is more specific.
using PrincipalLevels = std::uint8_t;
inline constexpr PrincipalLevels kAccountLevel = 1;
inline constexpr PrincipalLevels kParentLevel = 2;  // the role of a session
inline constexpr PrincipalLevels kSelfLevel = 4;

// The levels that this caller has.
PrincipalLevels levels_of(const Caller& who);
// The levels at which one of `principals` names this caller.
PrincipalLevels named(std::span<const Principal> principals, const Caller& who);

}  // namespace hamster::access
