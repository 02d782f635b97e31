// May this caller do this? AWS's logic for one account.
// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "access/caller.h"
#include "access/facts.h"
#include "access/policy.h"

namespace hamster::access {

struct Attached {
    const Policy* policy = nullptr;  // never null
    std::string_view name;           // for explain(); may be empty
};

struct Question {
    Caller who;
    std::string_view action;    // s3:GetObject
    std::string_view resource;  // arn:aws:s3:::bucket/key; arn:aws:s3:::* for ListAllMyBuckets
    // Everything but who asks: aws:username, aws:userid, aws:PrincipalArn, aws:PrincipalAccount and
    // aws:PrincipalType come from `who`. Never null.
    const Facts* facts = nullptr;

    std::span<const Attached> identity_policies;  // of the user and its groups, or of the role
    std::span<const Attached> session_policies;   // none: the session was not narrowed
    std::span<const Attached> key_policies;       // of an access key that may do less than its user
    const Policy* resource_policy = nullptr;      // the bucket's, or the role's trust policy
    // Requests for the key `/a` reach `a`. What a policy withholds of the one, it does of the
    // other.
    bool drops_first_slash = false;
};

struct Decision {
    // Whose policies decided.
    enum class By : std::uint8_t {
        kNobody,  // nothing allows it
        kRoot,    // nothing denies it to the account itself
        kIdentity,
        kSession,
        kKey,
        kResource,
    };
    bool allowed = false;
    By by = By::kNobody;
    // Places in the question's policies, from 0. -1: no statement of those policies allows it.
    std::int32_t policy = -1;
    std::int32_t statement = -1;
    std::string_view sid;  // lives as long as the policy
};

// Does not allocate; any thread.
Decision judge(const Question& question);

// Of a refusal: the statement that a person should look at. It is the Deny that decided, or else
// the Allow that came nearest among the policies that had to allow it.
struct Obstacle {
    // What the Allow missed; each is nearer than the one before.
    enum class Kind : std::uint8_t { kNone, kPrincipal, kResource, kCondition, kDeny };
    Kind kind = Kind::kNone;
    Decision place = {};
    const Statement* statement = nullptr;
    // All that made the Deny apply, or those that the Allow missed; with the request's values.
    std::vector<std::pair<const Condition*, std::vector<std::string>>> conditions = {};
};
Obstacle obstacle_of(const Question& question, const Decision& refusal);
// What explain() does not say of it, in sentences. Empty: nothing.
std::string explain(const Question& question, const Obstacle& obstacle);

// One sentence in English, for the same question.
std::string explain(const Question& question, const Decision& decision);

}  // namespace hamster::access
