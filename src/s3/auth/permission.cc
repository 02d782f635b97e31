#include "s3/auth/permission.h"

#include <algorithm>

#include "base/assert.h"
#include "s3/auth/fact_sources.h"
#include "s3/ops/lock_headers.h"
#include "s3/ops/tags.h"

namespace hamster::s3 {

namespace {

// Of operations that have another name for versions. Empty: it has none.
std::string_view permission_of_version(Action action) {
    switch (action) {
        case Action::kGetObject:
        case Action::kHeadObject:
            return "s3:GetObjectVersion";
        case Action::kDeleteObject:
            return "s3:DeleteObjectVersion";
        case Action::kGetObjectAttributes:
            return "s3:GetObjectVersionAttributes";
        case Action::kGetObjectTagging:
            return "s3:GetObjectVersionTagging";
        case Action::kPutObjectTagging:
            return "s3:PutObjectVersionTagging";
        case Action::kDeleteObjectTagging:
            return "s3:DeleteObjectVersionTagging";
        case Action::kGetObjectAcl:
            return "s3:GetObjectVersionAcl";
        case Action::kPutObjectAcl:
            return "s3:PutObjectVersionAcl";
        default:
            return {};
    }
}

bool has(const RequestHead& head, std::string_view header) {
    return head.header(header).has_value();
}

bool has_grants(const RequestHead& head) {
    return std::ranges::any_of(
        head.headers, [](const Header& header) { return header.name.starts_with("x-amz-grant-"); });
}

bool stores_tags(const RequestHead& head, const Question& question) {
    if (question.action == Action::kCopyObject) {
        return question.sent != nullptr && !question.sent->empty();
    }
    const auto header = head.header("x-amz-tagging");
    if (!header) return false;
    const auto tags = ops::parse_tag_header(*header);
    return !tags || !tags->empty();
}

std::vector<std::string_view> more_for_object(const RequestHead& head, const Question& question) {
    std::vector<std::string_view> out;
    // These two give nobody anything but the owners. Many programs send one with every write.
    const std::string_view acl = head.header("x-amz-acl").value_or("private");
    if (has_grants(head) || (acl != "private" && acl != "bucket-owner-full-control")) {
        out.emplace_back("s3:PutObjectAcl");
    }
    if (stores_tags(head, question)) out.emplace_back("s3:PutObjectTagging");
    if (has(head, "x-amz-object-lock-mode")) out.emplace_back("s3:PutObjectRetention");
    if (has(head, "x-amz-object-lock-legal-hold")) out.emplace_back("s3:PutObjectLegalHold");
    return out;
}

std::vector<std::string_view> more_for_bucket(const RequestHead& head, const Question& question) {
    std::vector<std::string_view> out;
    if (has_grants(head) || head.header("x-amz-acl").value_or("private") != "private") {
        out.emplace_back("s3:PutBucketAcl");
    }
    if (has(head, "x-amz-object-ownership")) out.emplace_back("s3:PutBucketOwnershipControls");
    if (lower_case(head.header("x-amz-bucket-object-lock-enabled").value_or("")) == "true") {
        out.insert(out.end(), {"s3:PutBucketObjectLockConfiguration", "s3:PutBucketVersioning"});
    }
    const auto is_tag = [](const auto& fact) { return fact.first == "aws:tagkeys"; };
    if (question.sent != nullptr && std::ranges::any_of(*question.sent, is_tag)) {
        out.emplace_back("s3:TagResource");
    }
    return out;
}

}  // namespace

// One switch, so that the compiler names a case that is missing.
// NOLINTNEXTLINE(readability-function-size)
std::string_view permission_of(Action action, bool names_version) {
    if (names_version) {
        const std::string_view name = permission_of_version(action);
        if (!name.empty()) return name;
    }
    switch (action) {
        case Action::kListBuckets:
            return "s3:ListAllMyBuckets";
        case Action::kCreateBucket:
            return "s3:CreateBucket";
        case Action::kHeadBucket:
        case Action::kListObjects:
        case Action::kListObjectsV2:
            return "s3:ListBucket";
        case Action::kDeleteBucket:
            return "s3:DeleteBucket";
        case Action::kGetBucketLocation:
            return "s3:GetBucketLocation";
        case Action::kListObjectVersions:
            return "s3:ListBucketVersions";
        case Action::kListMultipartUploads:
            return "s3:ListBucketMultipartUploads";
        case Action::kDeleteObjects:
        case Action::kDeleteObject:
            return "s3:DeleteObject";
        case Action::kPostObject:
        case Action::kPutObject:
        case Action::kCopyObject:
        case Action::kCreateMultipartUpload:
        case Action::kUploadPart:
        case Action::kUploadPartCopy:
        case Action::kCompleteMultipartUpload:
            return "s3:PutObject";
        case Action::kGetObject:
        case Action::kHeadObject:
            return "s3:GetObject";
        case Action::kGetObjectAttributes:
            return "s3:GetObjectAttributes";
        case Action::kGetObjectTagging:
            return "s3:GetObjectTagging";
        case Action::kPutObjectTagging:
            return "s3:PutObjectTagging";
        case Action::kDeleteObjectTagging:
            return "s3:DeleteObjectTagging";
        case Action::kAbortMultipartUpload:
            return "s3:AbortMultipartUpload";
        case Action::kListParts:
            return "s3:ListMultipartUploadParts";
        case Action::kGetBucketVersioning:
            return "s3:GetBucketVersioning";
        case Action::kPutBucketVersioning:
            return "s3:PutBucketVersioning";
        case Action::kGetObjectLockConfiguration:
            return "s3:GetBucketObjectLockConfiguration";
        case Action::kPutObjectLockConfiguration:
            return "s3:PutBucketObjectLockConfiguration";
        case Action::kGetObjectRetention:
            return "s3:GetObjectRetention";
        case Action::kPutObjectRetention:
            return "s3:PutObjectRetention";
        case Action::kGetObjectLegalHold:
            return "s3:GetObjectLegalHold";
        case Action::kPutObjectLegalHold:
            return "s3:PutObjectLegalHold";
        case Action::kGetObjectAcl:
            return "s3:GetObjectAcl";
        case Action::kGetBucketAcl:
            return "s3:GetBucketAcl";
        case Action::kPutBucketAcl:
            return "s3:PutBucketAcl";
        case Action::kPutObjectAcl:
            return "s3:PutObjectAcl";
        case Action::kGetBucketTagging:
            return "s3:GetBucketTagging";
        case Action::kPutBucketTagging:
        case Action::kDeleteBucketTagging:
            return "s3:PutBucketTagging";
        case Action::kGetBucketCors:
            return "s3:GetBucketCORS";
        case Action::kPutBucketCors:
        case Action::kDeleteBucketCors:
            return "s3:PutBucketCORS";
        case Action::kGetBucketEncryption:
            return "s3:GetEncryptionConfiguration";
        case Action::kPutBucketEncryption:
        case Action::kDeleteBucketEncryption:
            return "s3:PutEncryptionConfiguration";
        case Action::kGetBucketLifecycleConfiguration:
            return "s3:GetLifecycleConfiguration";
        case Action::kPutBucketLifecycleConfiguration:
        case Action::kDeleteBucketLifecycle:
            return "s3:PutLifecycleConfiguration";
        case Action::kGetBucketPolicy:
            return "s3:GetBucketPolicy";
        case Action::kPutBucketPolicy:
            return "s3:PutBucketPolicy";
        case Action::kDeleteBucketPolicy:
            return "s3:DeleteBucketPolicy";
        case Action::kGetBucketPolicyStatus:
            return "s3:GetBucketPolicyStatus";
        case Action::kGetBucketOwnershipControls:
            return "s3:GetBucketOwnershipControls";
        case Action::kPutBucketOwnershipControls:
        case Action::kDeleteBucketOwnershipControls:
            return "s3:PutBucketOwnershipControls";
        case Action::kGetPublicAccessBlock:
            return "s3:GetBucketPublicAccessBlock";
        case Action::kPutPublicAccessBlock:
        case Action::kDeletePublicAccessBlock:
            return "s3:PutBucketPublicAccessBlock";
        case Action::kGetBucketAbac:
            return "s3:GetBucketAbac";
        case Action::kGetBucketAccelerateConfiguration:
            return "s3:GetAccelerateConfiguration";
        case Action::kGetBucketAnalyticsConfiguration:
        case Action::kListBucketAnalyticsConfigurations:
            return "s3:GetAnalyticsConfiguration";
        case Action::kGetBucketDefaultStorageClass:
            return "s3:GetBucketDefaultStorageClass";
        case Action::kGetBucketIntelligentTieringConfiguration:
        case Action::kListBucketIntelligentTieringConfigurations:
            return "s3:GetIntelligentTieringConfiguration";
        case Action::kGetBucketInventoryConfiguration:
        case Action::kListBucketInventoryConfigurations:
            return "s3:GetInventoryConfiguration";
        case Action::kGetBucketLogging:
            return "s3:GetBucketLogging";
        case Action::kGetBucketMetadataConfiguration:
        case Action::kGetBucketMetadataTableConfiguration:
            return "s3:GetBucketMetadataTableConfiguration";
        case Action::kGetBucketMetricsConfiguration:
        case Action::kListBucketMetricsConfigurations:
            return "s3:GetMetricsConfiguration";
        case Action::kGetBucketNotificationConfiguration:
            return "s3:GetBucketNotification";
        case Action::kGetBucketReplication:
            return "s3:GetReplicationConfiguration";
        case Action::kGetBucketRequestPayment:
            return "s3:GetBucketRequestPayment";
        case Action::kGetBucketWebsite:
            return "s3:GetBucketWebsite";
    }
    HAMSTER_ASSERT(false, static_cast<int>(action));
}

std::vector<std::string_view> more_permissions(const VerifiedRequest& request,
                                               const Question& question,
                                               const proto::Bucket* bucket) {
    const Action action = question.action;
    if (describes_object(action)) return more_for_object(request.head(), question);
    if (action == Action::kCreateBucket) return more_for_bucket(request.head(), question);
    if (action == Action::kGetObjectAttributes) {
        return {permission_of(Action::kGetObject, question.version.has_value())};
    }
    const bool meets_locks = action == Action::kPutObjectRetention ||
                             (action == Action::kDeleteObject && question.version);
    if (meets_locks && bucket->has_lock() && ops::asks_to_bypass(request.head())) {
        return {"s3:BypassGovernanceRetention"};
    }
    return {};
}

// https://docs.aws.amazon.com/AmazonS3/latest/API/API_DeleteObject.html, "Permissions"
std::string_view other_name_of(const Question& question, const proto::Bucket& bucket) {
    if (permission_of_version(question.action).empty()) return {};
    if (question.version) {
        return question.version->is_zero() ? permission_of(question.action, false) : "";
    }
    const bool is_final =
        question.action == Action::kDeleteObject && bucket.versioning() == proto::VERSIONING_NEVER;
    return is_final ? permission_of(question.action, true) : "";
}

}  // namespace hamster::s3
