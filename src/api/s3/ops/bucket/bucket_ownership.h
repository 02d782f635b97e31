// The S3 handlers of GET, PUT and DELETE /bucket?ownershipControls: the setting that says who owns
// new objects, and whether ACLs count. BucketOwnerEnforced, which disables ACLs, is rejected while
// the bucket's ACL grants anything to others.
#pragma once

#include <optional>
#include <string_view>

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_ownership(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_ownership(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> delete_bucket_ownership(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body);

// Parses BucketOwnerEnforced, BucketOwnerPreferred or ObjectWriter; nullopt for anything else.
std::optional<proto::Ownership::Rule> parse_ownership(std::string_view name);
std::string_view name_of_ownership(proto::Ownership::Rule rule);

}  // namespace hamster::s3::ops
