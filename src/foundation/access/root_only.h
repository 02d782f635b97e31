// The bucket policy of a bucket that holds copies of another bucket's objects. Policies can deny
// access to the original by its name, and such a Deny would not apply to the copy. So the copy is
// closed to everybody whom a policy can restrict. No I/O.
#pragma once

#include <string>
#include <string_view>

namespace hamster::access {

// Returns a policy that denies everything in `bucket` to all but root's key pair. It also denies
// root's temporary keys, which can have a policy of their own. `bucket` must be a valid bucket
// name.
std::string root_only_policy(std::string_view bucket);

}  // namespace hamster::access
