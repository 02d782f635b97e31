#include "s3/auth/fact_sources.h"

#include <array>

namespace hamster::s3 {

namespace fact_table {
namespace {

using enum ConditionKeys;
using enum FactFrom;

// The key "s3:NAME" is the header NAME.
constexpr FactSource header(std::string_view key, ConditionKeys group, FactFrom from = kHeader) {
    return {key, group, from, key.substr(3)};
}

constexpr std::string_view kUntil = "x-amz-object-lock-retain-until-date";

constexpr auto kRows = std::to_array<FactSource>({
    {"s3:prefix", kPrefix, kParameter, "prefix"},
    {"s3:prefix", kMissingKeyPrefix, kOperation},
    {"s3:delimiter", kPrefix, kParameter, "delimiter"},
    {"s3:delimiter", kMissingKeyPrefix, kOperation},
    {"s3:max-keys", kMaxKeys, kCount, "max-keys"},

    {"s3:versionid", kVersionId, kVersion},
    {"s3:existingobjecttag/", kExistingTags, kStoredTags},
    {"s3:requestobjecttag/", kTagsInHeader, kTagHeader, "x-amz-tagging"},
    {"s3:requestobjecttag/", kTagsElsewhere, kOperation},
    {"s3:requestobjecttagkeys", kTagsInHeader, kTagHeader, "x-amz-tagging"},
    {"s3:requestobjecttagkeys", kTagsElsewhere, kOperation},

    header("s3:x-amz-acl", kAclHeaders),
    header("s3:x-amz-grant-full-control", kAclHeaders),
    header("s3:x-amz-grant-read", kAclHeaders),
    header("s3:x-amz-grant-read-acp", kAclHeaders),
    header("s3:x-amz-grant-write", kAclHeaders),
    header("s3:x-amz-grant-write-acp", kAclHeaders),
    {"s3:x-amz-grant-full-control", kAclInBody, kOperation},
    {"s3:x-amz-grant-read", kAclInBody, kOperation},
    {"s3:x-amz-grant-read-acp", kAclInBody, kOperation},
    {"s3:x-amz-grant-write", kAclInBody, kOperation},
    {"s3:x-amz-grant-write-acp", kAclInBody, kOperation},

    header("s3:x-amz-storage-class", kObjectHeaders),
    header("s3:x-amz-website-redirect-location", kObjectHeaders),
    header("s3:x-amz-server-side-encryption", kObjectHeaders),
    header("s3:x-amz-server-side-encryption-aws-kms-key-id", kObjectHeaders, kKeyId),
    header("s3:x-amz-server-side-encryption-customer-algorithm", kCustomerKey),
    header("s3:x-amz-copy-source", kCopySourceHeader, kCopySource),
    header("s3:x-amz-metadata-directive", kMetadataDirective),

    header("s3:if-match", kIfMatch, kEtag),
    {"s3:if-match", kIfMatchInBody, kOperation},
    header("s3:if-none-match", kIfNoneMatch, kEtag),
    {"s3:objectcreationoperation", kObjectCreation, kCommits},

    {"s3:object-lock-mode", kObjectHeaders, kHeader, "x-amz-object-lock-mode"},
    {"s3:object-lock-retain-until-date", kObjectHeaders, kDate, kUntil},
    {"s3:object-lock-remaining-retention-days", kObjectHeaders, kDaysLeft, kUntil},
    {"s3:object-lock-legal-hold", kObjectHeaders, kHeader, "x-amz-object-lock-legal-hold"},
    {"s3:object-lock-mode", kRetentionInBody, kOperation},
    {"s3:object-lock-retain-until-date", kRetentionInBody, kOperation},
    {"s3:object-lock-remaining-retention-days", kRetentionInBody, kOperation},
    {"s3:object-lock-legal-hold", kLegalHoldInBody, kOperation},

    header("s3:x-amz-object-ownership", kNewBucket),
    header("s3:x-amz-bucket-namespace", kNewBucket),
    {"s3:locationconstraint", kNewBucket, kOperation},
    {"aws:requesttag/", kNewBucket, kOperation},
    {"aws:tagkeys", kNewBucket, kOperation},
});

}  // namespace
}  // namespace fact_table

bool FactSource::gives(std::string_view asked_key) const {
    return key.ends_with('/') ? asked_key.starts_with(key) : asked_key == key;
}

std::span<const FactSource> fact_sources() { return fact_table::kRows; }

}  // namespace hamster::s3
