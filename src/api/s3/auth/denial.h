// Builds the authorizer's AccessDenied errors. The client is not told the reason. It goes to the
// access log and to the request trace, and its text is formatted only while one of those is on.
#pragma once

#include <string_view>

#include "s3/auth/access_check.h"
#include "s3/front/context.h"

namespace hamster::s3 {

// A denial that was decided before any policy statement was evaluated.
struct PlainDenial {
    std::string_view action;
    std::string_view resource;
    std::string_view why;
};
inline constexpr std::string_view kBucketOfAnother = "the bucket is somebody else's";

[[gnu::cold]] std::unexpected<S3Error> deny(const Context& context, std::string_view request_id,
                                            const PlainDenial& denial);
// For a `check` that has just denied. `of_acls` is a sentence about ACLs, appended if no statement
// applied.
[[gnu::cold]] std::unexpected<S3Error> deny(const Context& context, std::string_view request_id,
                                            const AccessCheck& check,
                                            std::string_view of_acls = {});

}  // namespace hamster::s3
