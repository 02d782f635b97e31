// Builds the errors for requests that Block Public Access or disabled ACLs reject. They have S3's
// code and first sentence, followed by the commands that would allow the request. Only root and the
// bucket's owner get those commands, because they reveal settings that others may not read. The
// functions only read a view of the metadata.
#pragma once

#include <expected>
#include <string>

#include "meta/view/view.h"
#include "s3/ops/access.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// Call these only for requests that have been authorized.
std::unexpected<S3Error> refuse_public_policy(const BucketAccess& access);
std::unexpected<S3Error> refuse_public_acl(const BucketAccess& access);
// The bucket has ACLs disabled.
std::unexpected<S3Error> refuse_any_acl(const BucketAccess& access);

// These two reject the ACL of a CreateBucket request: a public one, or any while ACLs are disabled.
std::unexpected<S3Error> refuse_public_acl_of_new(const meta::View& view,
                                                  const std::string& bucket);
std::unexpected<S3Error> refuse_any_acl_of_new();

}  // namespace hamster::s3::ops
