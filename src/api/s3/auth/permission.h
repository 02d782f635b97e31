// The permissions that an operation needs, under the names that policies use. Each row of the table
// of operations has one Permissions. All of them must be allowed, or the request is denied. Pure.
// https://docs.aws.amazon.com/AmazonS3/latest/userguide/using-with-s3-policy-actions.html
#pragma once

#include <string_view>
#include <vector>

#include "proto/records.pb.h"
#include "s3/auth/authz_request.h"
#include "s3/front/request.h"

namespace hamster::s3 {

using PermissionList = std::vector<std::string_view>;
// Further permissions that depend on what the request asks for. `bucket`: null for CreateBucket.
using MorePermissions = PermissionList(const RequestHead& head, const AuthzRequest& question,
                                       const proto::Bucket* bucket);

struct Permissions {
    std::string_view name;            // "s3:GetObject"
    std::string_view of_version;      // if not empty, replaces `name` when a version is named
    MorePermissions* more = nullptr;  // null: there are never any

    [[nodiscard]] constexpr Permissions and_also(MorePermissions* others) const {
        return {name, of_version, others};
    }
    [[nodiscard]] std::string_view needed(bool names_version) const {
        return names_version && !of_version.empty() ? of_version : name;
    }
};

MorePermissions more_for_new_object;  // to set its ACL, tags and locks
MorePermissions more_for_new_bucket;  // to set its ACL, tags, ownership and Object Lock
MorePermissions more_for_attributes;  // to read the object itself
MorePermissions more_for_bypass;      // to bypass governance mode, if the request asks to
MorePermissions more_for_delete;      // to bypass governance mode, but only if a version is named

// Returns a second permission that the request does not need, but whose explicit Deny rejects it;
// empty if there is none. An object without a version id is also the version `null`, so the
// permissions for objects and for versions both count. Likewise, listening to the events of all
// buckets includes listening to each.
std::string_view alias_permission_of(const AuthzRequest& question, const proto::Bucket& bucket);

}  // namespace hamster::s3
