// GET, PUT and DELETE /bucket?ownershipControls: the setting that says who owns new objects, and
// whether ACLs count.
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

// BucketOwnerEnforced and its relatives. nullopt: it is none.
std::optional<proto::Ownership::Rule> parse_ownership(std::string_view name);
std::string_view name_of_ownership(proto::Ownership::Rule rule);

}  // namespace hamster::s3::ops
