// Generates a least-privilege IAM policy with which an application can work in one bucket, or below
// one prefix of it. The console offers it when a user creates an access key. The policy allows no
// change of bucket settings, and no removal of old versions. Pure.
#pragma once

#include <string>

#include "admin/fields.h"
#include "iam/fault.h"

namespace hamster::console {

struct AppAccess {
    std::string bucket;
    std::string prefix;  // a folder, with or without its last slash; empty: all of the bucket
    std::string access;  // read, write (uploads only) or read-write
    admin::Fields fields() {
        return {{"bucket", &bucket, admin::kRequired},
                {"prefix", &prefix},
                {"access", &access, admin::kRequired}};
    }
};

// Returns the policy as JSON, for a user, a key or a session. Fails with ValidationError.
iam::Outcome<std::string> policy_for(const AppAccess& wanted);

}  // namespace hamster::console
