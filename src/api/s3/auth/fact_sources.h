// The table of S3's policy condition keys (their values are called *facts*): the group of each key,
// and where its value comes from. The value is always the one that the operation acts on. An
// operation has only the groups that its row in the table of operations lists, whatever its request
// contains. The table is constant; request_facts.h reads it.
//   https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazons3.html
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

namespace hamster::s3 {

// Groups of keys that come together and from one place. Combine them with |.
enum class ConditionKeys : std::uint32_t {
    kNoKeys = 0,
    kPrefix = 1U << 0,  // and the delimiter
    kMaxKeys = 1U << 1,
    // A read of a missing key is also authorized as a listing of that key.
    kMissingKeyPrefix = 1U << 2,
    kVersionId = 1U << 3,  // only with this group does ?versionId= affect authorization
    kExistingTags = 1U << 4,
    kObjectHeaders = 1U << 5,  // storage class, redirect, encryption and locks of a new object
    kTagsInHeader = 1U << 6,
    kTagsElsewhere = 1U << 7,  // in the body, or those that a copy will get
    kAclHeaders = 1U << 8,     // only with this group, or in an upload, are these headers accepted
    kAclInBody = 1U << 9,
    kCustomerKey = 1U << 10,  // the algorithm of an encryption key that the client sends
    kCopySourceHeader = 1U << 11,
    kMetadataDirective = 1U << 12,
    kObjectCreation = 1U << 13,
    kIfMatch = 1U << 14,
    kIfMatchInBody = 1U << 15,  // each key of DeleteObjects is authorized as a DeleteObject
    kIfNoneMatch = 1U << 16,
    kRetentionInBody = 1U << 17,
    kLegalHoldInBody = 1U << 18,
    kNewBucket = 1U << 19,  // location, ownership, namespace and tags
};

constexpr ConditionKeys operator|(ConditionKeys a, ConditionKeys b) {
    return static_cast<ConditionKeys>(std::to_underlying(a) | std::to_underlying(b));
}

enum class FactFrom : std::uint8_t {
    // These come from the head of the request. In a form, the fields count as headers.
    kParameter,   // a query parameter, unchanged
    kCount,       // a numeric query parameter; an empty one counts as absent
    kHeader,      // a header, unchanged
    kEtag,        // a header, without quotes
    kDate,        // the date in a header
    kDaysLeft,    // the days until the date in a header
    kKeyId,       // the SSE-KMS key that a header names
    kCopySource,  // x-amz-copy-source, as bucket/key
    kTagHeader,
    // These do not come from the head.
    kOperation,   // AuthzRequest::sent: read from the body, or from the source of a copy
    kVersion,     // AuthzRequest::version
    kStoredTags,  // the tags of that version, or of the newest one
    kCommits,     // whether an object exists when the operation has succeeded
};

struct FactSource {
    std::string_view key;  // in lower case; one that ends with a slash is followed by a tag's name
    ConditionKeys group;
    FactFrom from;
    std::string_view name = {};  // of the header or parameter

    // Whether this row supplies the value of the condition key `asked_key`.
    [[nodiscard]] bool gives(std::string_view asked_key) const;
    [[nodiscard]] bool is_in_head() const { return from < FactFrom::kOperation; }
};

// A key may have several rows.
std::span<const FactSource> fact_sources();

}  // namespace hamster::s3
