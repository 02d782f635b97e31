// Evaluates access control lists (ACLs): which grant gives which permission. ACLs count only in
// buckets whose ownership controls enable them. The functions do no I/O; stored_acls.h reads the
// ACLs from the metadata.
//   https://docs.aws.amazon.com/AmazonS3/latest/userguide/acl-overview.html
#pragma once

#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/request.h"

namespace hamster::s3 {

// Returns the ACL permission that gives the policy action `permission`, or NOTHING if no ACL can
// give it.
proto::Acl::Permission needed_in_bucket_acl(std::string_view permission);
proto::Acl::Permission needed_in_object_acl(std::string_view permission);

// Whether `acl` gives `who` the permission `needed`. With `ignores_public`, grants to AllUsers and
// AuthenticatedUsers do not count.
bool grants(const proto::Acl& acl, const Identity& who, proto::Acl::Permission needed,
            bool ignores_public);

// Whether the ACL has a grant to a group, rather than only to single users.
bool is_public(const proto::Acl& acl);

}  // namespace hamster::s3
