// Makes the AccessDenied of the authorizer. The client does not learn why. The access log and the
// trace do, and the words are made only while one of them is on.
#pragma once

#include <string_view>

#include "s3/auth/access_check.h"
#include "s3/front/context.h"

namespace hamster::s3 {

// Decided before any statement was looked at.
struct PlainDenial {
    std::string_view action;
    std::string_view resource;
    std::string_view why;
};
inline constexpr std::string_view kBucketOfAnother = "the bucket is somebody else's";

[[gnu::cold]] std::unexpected<S3Error> deny(const Context& context, std::string_view request_id,
                                            const PlainDenial& denial);
// `check` has just said no. `of_acls`: a sentence for the case that nothing allows it.
[[gnu::cold]] std::unexpected<S3Error> deny(const Context& context, std::string_view request_id,
                                            const AccessCheck& check,
                                            std::string_view of_acls = {});

}  // namespace hamster::s3
