// The names of policies that stand for groups of an identity provider.
//
// A token gets the policies that are named like its groups, and groups have names such as `/staff`
// or `authentik Admins`. The name of a policy is part of its ARN, which cannot have a slash or a
// space there. So such characters are percent-encoded in the name under which the policy is stored:
// `%2Fstaff`. The percent sign is encoded too, so two groups never get the same name. Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::iam {

// The name of the policy for this group. A name that IAM takes stays as it is.
std::string policy_name_for_group(std::string_view group);

// Whether policy_name_for_group() gives `name`, and has encoded something in it.
bool is_encoded_policy_name(std::string_view name);

// Returns the stored name for one that somebody has typed, which may be that of the group or the
// encoded one.
std::string stored_policy_name(std::string_view typed);

// The reverse of stored_policy_name().
std::string typed_policy_name(std::string_view stored);

}  // namespace hamster::iam
