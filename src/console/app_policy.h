// The least policy with which an application can work in one bucket, or in one folder of it. It
// changes no setting, and removes no old version. Pure.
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

// For a user, a key or a session. ValidationError.
iam::Outcome<std::string> policy_for(const AppAccess& wanted);

}  // namespace hamster::console
