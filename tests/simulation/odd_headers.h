// What an object says about itself in bytes that few clients send and HTTP allows: any from 0x80
// on, in every header that is stored. Made from the number that the object was written under, so
// whoever reads it knows what must come back.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "s3_client.h"

namespace hamster::simulation {

inline constexpr std::string_view kRedirectHeader = "x-amz-website-redirect-location";

bool has_odd_headers(std::uint64_t number);
// Into a PUT, a copy that replaces the metadata, or CreateMultipartUpload. Some numbers have none.
void add_odd_headers(std::uint64_t number, S3Request* request);
// A copy takes all of them along but this one.
void add_odd_redirect(std::uint64_t number, S3Request* request);
// Empty: they came back as they were sent. Else which did not, and how.
std::string flaw_of_odd_headers(std::uint64_t number, const S3Reply& reply);

}  // namespace hamster::simulation
