#include "s3/auth/fact_sources.h"

#include <algorithm>
#include <array>

namespace hamster::s3 {

namespace fact_table {
namespace {

using enum Action;
using enum FactFrom;

constexpr std::array kKeyListings = {kListObjects, kListObjectsV2, kListObjectVersions};
constexpr std::array kListings = {kListObjects, kListObjectsV2, kListObjectVersions,
                                  kListMultipartUploads};
// Whether a missing key may be called missing is asked as a listing of that key.
constexpr std::array kListingOfOneKey = {kListObjects};
constexpr std::array kOfVersions = {kGetObject,           kHeadObject,         kDeleteObject,
                                    kGetObjectAttributes, kGetObjectTagging,   kPutObjectTagging,
                                    kDeleteObjectTagging, kGetObjectAcl,       kPutObjectAcl,
                                    kGetObjectRetention,  kPutObjectRetention, kGetObjectLegalHold,
                                    kPutObjectLegalHold};
constexpr std::array kOfTaggedObjects = {kGetObject,        kHeadObject,       kGetObjectAttributes,
                                         kGetObjectTagging, kPutObjectTagging, kDeleteObjectTagging,
                                         kGetObjectAcl,     kPutObjectAcl};
constexpr std::array kNewObjects = {kPutObject, kPostObject, kCopyObject, kCreateMultipartUpload};
constexpr std::array kWrites = {kPutObject,
                                kPostObject,
                                kCopyObject,
                                kUploadPart,
                                kUploadPartCopy,
                                kCreateMultipartUpload,
                                kCompleteMultipartUpload};
constexpr std::array kCommitting = {kPutObject, kPostObject, kCopyObject, kCompleteMultipartUpload};
constexpr std::array kMatching = {kPutObject, kPostObject, kCopyObject, kCompleteMultipartUpload,
                                  kDeleteObject};
// Each key of DeleteObjects is asked as a DeleteObject.
constexpr std::array kOneOfManyDeletes = {kDeleteObject};
constexpr std::array kTagsInHeader = {kPutObject, kPostObject, kCreateMultipartUpload};
constexpr std::array kTagsElsewhere = {kCopyObject, kPutObjectTagging};
constexpr std::array kWithAcl = {kPutObject,    kPostObject,   kCopyObject,  kCreateMultipartUpload,
                                 kCreateBucket, kPutBucketAcl, kPutObjectAcl};
constexpr std::array kAclInBody = {kPutBucketAcl, kPutObjectAcl};
constexpr std::array kWithClientKey = {
    kPutObject, kPostObject, kCopyObject,         kCreateMultipartUpload,
    kGetObject, kHeadObject, kGetObjectAttributes};
constexpr std::array kCopies = {kCopyObject, kUploadPartCopy};
constexpr std::array kWholeCopy = {kCopyObject};
constexpr std::array kRetentionInBody = {kPutObjectRetention};
constexpr std::array kHoldInBody = {kPutObjectLegalHold};
constexpr std::array kNewBucket = {kCreateBucket};

// The key "s3:NAME" is the header NAME.
constexpr FactSource header(std::string_view key, std::span<const Action> operations,
                            FactFrom from = kHeader) {
    return {key, operations, from, key.substr(3)};
}

constexpr std::string_view kUntil = "x-amz-object-lock-retain-until-date";

constexpr auto kRows = std::to_array<FactSource>({
    {"s3:prefix", kListings, kParameter, "prefix"},
    {"s3:prefix", kListingOfOneKey, kOperation},
    {"s3:delimiter", kListings, kParameter, "delimiter"},
    {"s3:max-keys", kKeyListings, kCount, "max-keys"},

    {"s3:versionid", kOfVersions, kVersion},
    {"s3:existingobjecttag/", kOfTaggedObjects, kStoredTags},
    {"s3:requestobjecttag/", kTagsInHeader, kTagHeader, "x-amz-tagging"},
    {"s3:requestobjecttag/", kTagsElsewhere, kOperation},
    {"s3:requestobjecttagkeys", kTagsInHeader, kTagHeader, "x-amz-tagging"},
    {"s3:requestobjecttagkeys", kTagsElsewhere, kOperation},

    header("s3:x-amz-acl", kWithAcl),
    header("s3:x-amz-grant-full-control", kWithAcl),
    header("s3:x-amz-grant-read", kWithAcl),
    header("s3:x-amz-grant-read-acp", kWithAcl),
    header("s3:x-amz-grant-write", kWithAcl),
    header("s3:x-amz-grant-write-acp", kWithAcl),
    {"s3:x-amz-grant-full-control", kAclInBody, kOperation},
    {"s3:x-amz-grant-read", kAclInBody, kOperation},
    {"s3:x-amz-grant-read-acp", kAclInBody, kOperation},
    {"s3:x-amz-grant-write", kAclInBody, kOperation},
    {"s3:x-amz-grant-write-acp", kAclInBody, kOperation},

    header("s3:x-amz-storage-class", kNewObjects),
    header("s3:x-amz-website-redirect-location", kNewObjects),
    header("s3:x-amz-server-side-encryption", kNewObjects),
    header("s3:x-amz-server-side-encryption-aws-kms-key-id", kNewObjects, kKeyId),
    header("s3:x-amz-server-side-encryption-customer-algorithm", kWithClientKey),
    header("s3:x-amz-copy-source", kCopies, kCopySource),
    header("s3:x-amz-metadata-directive", kWholeCopy),

    header("s3:if-match", kMatching, kEtag),
    {"s3:if-match", kOneOfManyDeletes, kOperation},
    header("s3:if-none-match", kCommitting, kEtag),
    {"s3:objectcreationoperation", kWrites, kCommits},

    {"s3:object-lock-mode", kNewObjects, kHeader, "x-amz-object-lock-mode"},
    {"s3:object-lock-retain-until-date", kNewObjects, kDate, kUntil},
    {"s3:object-lock-remaining-retention-days", kNewObjects, kDaysLeft, kUntil},
    {"s3:object-lock-legal-hold", kNewObjects, kHeader, "x-amz-object-lock-legal-hold"},
    {"s3:object-lock-mode", kRetentionInBody, kOperation},
    {"s3:object-lock-retain-until-date", kRetentionInBody, kOperation},
    {"s3:object-lock-remaining-retention-days", kRetentionInBody, kOperation},
    {"s3:object-lock-legal-hold", kHoldInBody, kOperation},

    header("s3:x-amz-object-ownership", kNewBucket),
    header("s3:x-amz-bucket-namespace", kNewBucket),
    {"s3:locationconstraint", kNewBucket, kOperation},
    {"aws:requesttag/", kNewBucket, kOperation},
    {"aws:tagkeys", kNewBucket, kOperation},
});

bool is_among(std::span<const Action> operations, Action action) {
    return std::ranges::find(operations, action) != operations.end();
}

}  // namespace
}  // namespace fact_table

bool FactSource::has(Action action) const { return fact_table::is_among(operations, action); }

bool FactSource::gives(std::string_view asked_key) const {
    return key.ends_with('/') ? asked_key.starts_with(key) : asked_key == key;
}

std::span<const FactSource> fact_sources() { return fact_table::kRows; }

bool describes_object(Action action) {
    return fact_table::is_among(fact_table::kNewObjects, action);
}

bool commits_object(Action action) { return fact_table::is_among(fact_table::kCommitting, action); }

bool continues_upload(Action action) {
    return fact_table::is_among(fact_table::kWrites, action) && !describes_object(action);
}

bool takes_version(Action action) { return fact_table::is_among(fact_table::kOfVersions, action); }

}  // namespace hamster::s3
