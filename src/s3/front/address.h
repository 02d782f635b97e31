// Finds the bucket and key that a request names, in its host and path. They are parsed only here,
// so the signature, the authorizer and the storage all see the same values. Pure.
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
    bool is_in_host = false;  // the bucket is
};

// Path style, or virtual-hosted style when Host ends with `domain` (if not empty) or with
// localhost, where SDKs do so by themselves. `public_host` is that of the store's public URL: it
// never names a bucket, whatever it ends with. Percent escapes are decoded once; nothing is
// normalised. InvalidURI, InvalidBucketName, KeyTooLongError.
S3Result<Address> parse_address(const RequestHead& head, std::string_view domain,
                                std::string_view public_host = {});

// The bucket that Host names by these rules; empty when it names none.
std::string bucket_of_host(const RequestHead& head, std::string_view domain,
                           std::string_view public_host);

// What load balancers ask, which have no keys: whether this node is ready. No bucket is called `-`,
// so a signed request cannot mean it.
inline constexpr std::string_view kReadyPath = "/-/ready";
// GET or HEAD of it. Where Host names a bucket the path is that of an object.
bool is_ready_check(const RequestHead& head, std::string_view domain,
                    std::string_view public_host = {});

// What follows the bucket in host names, s3.example.com, out of what people write: an address with
// scheme and port, *.S3.example.com, a dot at its end.
std::string domain_of(std::string_view text);
// The same for each of a list with commas. Wherever a `domain` is taken, it may be such a list.
std::string domains_of(std::string_view list);
// The longest of `domains` that is `host`, or its end; else localhost.
std::string_view domain_above(std::string_view host, std::string_view domains);

// A key as S3 takes it: 1..1024 bytes of UTF-8.
S3Result<> check_key(std::string_view key);

}  // namespace hamster::s3
