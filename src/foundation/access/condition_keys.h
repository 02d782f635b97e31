// The S3-specific condition keys of IAM policies, such as s3:prefix, grouped by the actions whose
// requests carry them. The groups serve to validate bucket policies. This file also normalizes the
// values that have several spellings. No I/O. The keys are those of AWS:
// https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazons3.html
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hamster::access {

// A bit set of groups. The keys of one group come with the same actions.
using KeyGroups = std::uint32_t;
namespace keys {
inline constexpr KeyGroups kAlways = 0;             // no group: keys that come with every action
inline constexpr KeyGroups kListing = 1U << 0U;     // prefix, delimiter, max-keys
inline constexpr KeyGroups kVersion = 1U << 1U;     // versionid
inline constexpr KeyGroups kStoredTags = 1U << 2U;  // ExistingObjectTag
inline constexpr KeyGroups kSentTags = 1U << 3U;    // RequestObjectTag, RequestObjectTagKeys
inline constexpr KeyGroups kGrants = 1U << 4U;      // x-amz-acl and x-amz-grant-*
inline constexpr KeyGroups kClass = 1U << 5U;       // x-amz-storage-class
inline constexpr KeyGroups kWriting = 1U << 6U;     // what only PutObject sends
inline constexpr KeyGroups kIfMatch = 1U << 7U;
inline constexpr KeyGroups kEncryption = 1U << 8U;
inline constexpr KeyGroups kCustomerKey = 1U << 9U;  // the algorithm of SSE-C
inline constexpr KeyGroups kRetention = 1U << 10U;   // object-lock-*, except the legal hold
inline constexpr KeyGroups kLegalHold = 1U << 11U;
inline constexpr KeyGroups kNewBucket = 1U << 12U;  // what CreateBucket sends
inline constexpr KeyGroups kInventory = 1U << 13U;
inline constexpr KeyGroups kReplication = 1U << 14U;
}  // namespace keys

// `key` must be in lower case. Returns nullopt if S3 has no such key.
std::optional<KeyGroups> groups_of_s3_key(std::string_view key);

// Returns the canonical form of a KMS key's name. A key can be written as NAME, as alias/NAME, or
// as an ARN of any region and account. Requests and policies are compared in canonical form, so
// that no spelling can bypass a Deny.
std::string kms_key_value(std::string_view name);
// Returns the canonical form of a KMS key in a policy, which may contain wildcards and variables.
std::string respell_kms_key(std::string_view text);
inline constexpr std::string_view kKmsKeyId = "s3:x-amz-server-side-encryption-aws-kms-key-id";

// Returns the canonical values that `text` stands for under a condition key: a KMS key as above,
// and each grantee of a list as id=ID or uri=URI. For other keys it returns `text` itself.
std::vector<std::string> spellings_of(std::string_view key, std::string_view text);

// Whether the key concerns an AWS virtual private cloud. No request to Hamster has such a key.
bool is_vpc_key(std::string_view key);

}  // namespace hamster::access
