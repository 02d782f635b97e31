// Finds the bucket and key that a request names in its Host header and path, in path style or
// virtual-hosted style. They are parsed only here, so the signature check, the authorizer and the
// storage all see the same values. The functions do no I/O.
#pragma once

#include <string>
#include <string_view>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

enum class Level { kService, kBucket, kObject };

struct Address {
    Level level = Level::kService;
    std::string bucket;
    std::string key;
    bool is_in_host = false;  // the bucket came from the Host header
};

// Uses virtual-hosted style when Host ends with `domain` (if not empty) or with localhost, where
// SDKs choose that style by themselves; otherwise path style. `public_host` is the host of the
// store's public URL: it never names a bucket, whatever it ends with. Percent escapes are decoded
// once; nothing is normalised. Fails with InvalidURI, InvalidBucketName or KeyTooLongError.
S3Result<Address> parse_address(const RequestHead& head, std::string_view domain,
                                std::string_view public_host = {});

// The bucket that Host names by these rules; empty when it names none.
std::string bucket_of_host(const RequestHead& head, std::string_view domain,
                           std::string_view public_host);

// The readiness probe for load balancers, which have no credentials. No bucket can be called `-`,
// so the path cannot collide with an S3 request.
inline constexpr std::string_view kReadyPath = "/-/ready";
// Whether the request is a GET or HEAD of kReadyPath. If Host names a bucket, the path is an object
// key instead.
bool is_ready_check(const RequestHead& head, std::string_view domain,
                    std::string_view public_host = {});

// Normalizes a configured domain to the part that follows the bucket in host names, such as
// s3.example.com. Accepts a URL with scheme and port, a wildcard (*.S3.example.com) and a trailing
// dot.
std::string domain_of(std::string_view text);
// Applies domain_of() to a comma-separated list. Every `domain` parameter may be such a list.
std::string domains_of(std::string_view list);
// Returns the longest of `domains` that is `host` or a parent domain of it; otherwise localhost.
std::string_view domain_above(std::string_view host, std::string_view domains);

// Checks that `key` is valid in S3: 1 to 1024 bytes of UTF-8.
S3Result<> check_key(std::string_view key);

}  // namespace hamster::s3
