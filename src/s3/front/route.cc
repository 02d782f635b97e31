#include "s3/front/route.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/encoding.h"
#include "s3/auth/sigv2.h"
#include "s3/front/query_headers.h"

namespace hamster::s3 {

namespace {

using enum Action;

// Operations of S3. What stands nowhere here is refused, so that one which we do not know never
// becomes another one.
struct RouteRow {
    Level level;
    std::string_view method;
    std::string_view subresource;  // query key; "" none
    Action action;
    std::string_view takes;  // other query keys, between spaces; each may come without a value
};

constexpr std::string_view kReads =
    " versionId partNumber response-cache-control response-content-disposition "
    "response-content-encoding response-content-language response-content-type response-expires ";
constexpr std::string_view kListing =
    " prefix delimiter max-keys encoding-type marker list-type start-after continuation-token "
    "fetch-owner ";
constexpr std::string_view kVersioned = " versionId ";
constexpr std::string_view kPaged = " id continuation-token ";

constexpr std::array kRouteRows = {
    RouteRow{Level::kService, "GET", "", kListBuckets,
             " prefix bucket-region max-buckets continuation-token "},
    RouteRow{Level::kBucket, "GET", "", kListObjects, kListing},  // list-type=2: kListObjectsV2
    RouteRow{Level::kBucket, "PUT", "", kCreateBucket, ""},
    RouteRow{Level::kBucket, "HEAD", "", kHeadBucket, ""},
    RouteRow{Level::kBucket, "DELETE", "", kDeleteBucket, ""},
    RouteRow{Level::kBucket, "POST", "delete", kDeleteObjects, ""},
    RouteRow{Level::kBucket, "GET", "location", kGetBucketLocation, ""},
    RouteRow{Level::kBucket, "GET", "versions", kListObjectVersions,
             " prefix delimiter max-keys encoding-type key-marker version-id-marker "},
    RouteRow{Level::kBucket, "GET", "uploads", kListMultipartUploads,
             " prefix delimiter max-uploads encoding-type key-marker upload-id-marker "},
    RouteRow{Level::kBucket, "GET", "acl", kGetBucketAcl, ""},
    RouteRow{Level::kBucket, "PUT", "acl", kPutBucketAcl, ""},
    RouteRow{Level::kBucket, "GET", "versioning", kGetBucketVersioning, ""},
    RouteRow{Level::kBucket, "PUT", "versioning", kPutBucketVersioning, ""},
    RouteRow{Level::kBucket, "GET", "object-lock", kGetObjectLockConfiguration, ""},
    RouteRow{Level::kBucket, "PUT", "object-lock", kPutObjectLockConfiguration, ""},
    RouteRow{Level::kBucket, "GET", "tagging", kGetBucketTagging, ""},
    RouteRow{Level::kBucket, "PUT", "tagging", kPutBucketTagging, ""},
    RouteRow{Level::kBucket, "DELETE", "tagging", kDeleteBucketTagging, ""},
    RouteRow{Level::kBucket, "GET", "cors", kGetBucketCors, ""},
    RouteRow{Level::kBucket, "PUT", "cors", kPutBucketCors, ""},
    RouteRow{Level::kBucket, "DELETE", "cors", kDeleteBucketCors, ""},
    RouteRow{Level::kBucket, "GET", "encryption", kGetBucketEncryption, ""},
    RouteRow{Level::kBucket, "PUT", "encryption", kPutBucketEncryption, ""},
    RouteRow{Level::kBucket, "DELETE", "encryption", kDeleteBucketEncryption, ""},
    RouteRow{Level::kBucket, "GET", "lifecycle", kGetBucketLifecycleConfiguration, ""},
    RouteRow{Level::kBucket, "PUT", "lifecycle", kPutBucketLifecycleConfiguration, ""},
    RouteRow{Level::kBucket, "DELETE", "lifecycle", kDeleteBucketLifecycle, ""},
    RouteRow{Level::kBucket, "GET", "policy", kGetBucketPolicy, ""},
    RouteRow{Level::kBucket, "PUT", "policy", kPutBucketPolicy, ""},
    RouteRow{Level::kBucket, "DELETE", "policy", kDeleteBucketPolicy, ""},
    RouteRow{Level::kBucket, "GET", "policyStatus", kGetBucketPolicyStatus, ""},
    RouteRow{Level::kBucket, "GET", "publicAccessBlock", kGetPublicAccessBlock, ""},
    RouteRow{Level::kBucket, "PUT", "publicAccessBlock", kPutPublicAccessBlock, ""},
    RouteRow{Level::kBucket, "DELETE", "publicAccessBlock", kDeletePublicAccessBlock, ""},
    RouteRow{Level::kBucket, "GET", "ownershipControls", kGetBucketOwnershipControls, ""},
    RouteRow{Level::kBucket, "PUT", "ownershipControls", kPutBucketOwnershipControls, ""},
    RouteRow{Level::kBucket, "DELETE", "ownershipControls", kDeleteBucketOwnershipControls, ""},
    // Settings that nobody can make yet.
    RouteRow{Level::kBucket, "GET", "abac", kGetBucketAbac, ""},
    RouteRow{Level::kBucket, "GET", "accelerate", kGetBucketAccelerateConfiguration, ""},
    RouteRow{Level::kBucket, "GET", "analytics", kListBucketAnalyticsConfigurations, kPaged},
    RouteRow{Level::kBucket, "GET", "default-storage-class", kGetBucketDefaultStorageClass, ""},
    RouteRow{Level::kBucket, "GET", "intelligent-tiering",
             kListBucketIntelligentTieringConfigurations, kPaged},
    RouteRow{Level::kBucket, "GET", "inventory", kListBucketInventoryConfigurations, kPaged},
    RouteRow{Level::kBucket, "GET", "logging", kGetBucketLogging, ""},
    RouteRow{Level::kBucket, "GET", "metadataConfiguration", kGetBucketMetadataConfiguration, ""},
    RouteRow{Level::kBucket, "GET", "metadataTable", kGetBucketMetadataTableConfiguration, ""},
    RouteRow{Level::kBucket, "GET", "metrics", kListBucketMetricsConfigurations, kPaged},
    RouteRow{Level::kBucket, "GET", "notification", kGetBucketNotificationConfiguration, ""},
    RouteRow{Level::kBucket, "GET", "replication", kGetBucketReplication, ""},
    RouteRow{Level::kBucket, "GET", "requestPayment", kGetBucketRequestPayment, ""},
    RouteRow{Level::kBucket, "GET", "website", kGetBucketWebsite, ""},

    RouteRow{Level::kObject, "PUT", "", kPutObject, ""},  // with x-amz-copy-source: kCopyObject
    RouteRow{Level::kObject, "GET", "", kGetObject, kReads},
    RouteRow{Level::kObject, "HEAD", "", kHeadObject, kReads},
    RouteRow{Level::kObject, "DELETE", "", kDeleteObject, kVersioned},
    RouteRow{Level::kObject, "GET", "attributes", kGetObjectAttributes, kVersioned},
    RouteRow{Level::kObject, "GET", "tagging", kGetObjectTagging, kVersioned},
    RouteRow{Level::kObject, "PUT", "tagging", kPutObjectTagging, kVersioned},
    RouteRow{Level::kObject, "DELETE", "tagging", kDeleteObjectTagging, kVersioned},
    RouteRow{Level::kObject, "GET", "acl", kGetObjectAcl, kVersioned},
    RouteRow{Level::kObject, "PUT", "acl", kPutObjectAcl, kVersioned},
    RouteRow{Level::kObject, "GET", "retention", kGetObjectRetention, kVersioned},
    RouteRow{Level::kObject, "PUT", "retention", kPutObjectRetention, kVersioned},
    RouteRow{Level::kObject, "GET", "legal-hold", kGetObjectLegalHold, kVersioned},
    RouteRow{Level::kObject, "PUT", "legal-hold", kPutObjectLegalHold, kVersioned},
    RouteRow{Level::kObject, "POST", "uploads", kCreateMultipartUpload, ""},
    RouteRow{Level::kObject, "PUT", "uploadId", kUploadPart, " partNumber "},  // or kUploadPartCopy
    RouteRow{Level::kObject, "GET", "uploadId", kListParts,
             " max-parts part-number-marker encoding-type "},
    RouteRow{Level::kObject, "POST", "uploadId", kCompleteMultipartUpload, ""},
    RouteRow{Level::kObject, "DELETE", "uploadId", kAbortMultipartUpload, ""},
};

bool is_write(std::string_view method) {
    return method == "PUT" || method == "POST" || method == "DELETE";
}

S3Error not_offered(std::string_view parameter) {
    return {ErrorCode::kNotImplemented,
            "A query parameter that you provided implies functionality that is not implemented",
            {{"Parameter", std::string(parameter)}},
            {}};
}

// What Host would be without the bucket in front of it; empty when it can have none.
std::string_view parent_of_host(std::string_view host) {
    host = host.substr(0, host.rfind(':'));
    const std::size_t dot = host.find('.');
    const bool is_name = dot != std::string_view::npos &&
                         std::ranges::any_of(host, [](char c) { return c >= 'a' && c <= 'z'; });
    return is_name ? host.substr(dot + 1) : std::string_view();
}

// Clients put the bucket into the host name when they can. Taken for a path-style request it would
// be about another bucket.
S3Error misplaced_bucket(const RequestHead& head, std::string message) {
    const std::string_view parent = parent_of_host(head.header("host").value_or(""));
    message += " If the bucket is in the host name, start the server with -domain";
    message += parent.empty() ? " and the name that comes after it" : " " + std::string(parent);
    return {ErrorCode::kInvalidRequest, message + ", or have the client use path style.", {}, {}};
}

S3Error not_allowed(const RequestHead& head) {
    S3Error error{ErrorCode::kMethodNotAllowed, {}, {}, {}};
    error.details.emplace_back("Method", head.method);
    error.details.emplace_back("ResourceType", "OBJECT");
    return error;
}

// Keys that any operation may come with: those of the signature, what begins with x-, which AWS
// leaves to its users, and headers that older SDKs repeat in the URLs they sign.
bool is_common(std::string_view name) {
    static constexpr std::array<std::string_view, 7> kHeaders = {
        "cache-control",  "content-disposition", "content-encoding", "content-language",
        "content-length", "content-md5",         "content-type"};
    const std::string lower = lower_case(name);
    return lower.starts_with("x-") || is_signature_v2_param(name) ||
           std::ranges::find(kHeaders, lower) != kHeaders.end();
}

// A read ignores what it does not know, as AWS does, unless it looks like a sub-resource.
S3Result<> check_params(const RequestHead& head, std::string_view subresource,
                        std::string_view takes) {
    for (const QueryParam& param : head.query) {
        if (param.name == subresource || is_common(param.name)) continue;
        // It has become a header, except in a form.
        if (is_condition_param(param.name) && head.header(lower_case(param.name))) continue;
        if (takes.find(" " + param.name + " ") != std::string_view::npos) continue;
        if (is_write(head.method) || param.value.empty()) {
            return std::unexpected(not_offered(param.name));
        }
    }
    return {};
}

S3Result<Action> refine_list(const RequestHead& head) {
    const auto type = head.param("list-type");
    if (!type || type->empty()) return kListObjects;
    if (*type == "2") return kListObjectsV2;
    return refuse(ErrorCode::kInvalidArgument, "Invalid List Type specified in Request");
}

S3Result<Action> refine_put(const RequestHead& head, bool copies) {
    if (head.has_param("partNumber")) {
        return refuse(ErrorCode::kInvalidArgument,
                      "This operation does not accept partNumber without uploadId");
    }
    return copies ? kCopyObject : kPutObject;
}

S3Result<Action> refine_part(const RequestHead& head, bool copies) {
    if (!head.has_param("partNumber")) {
        return refuse(ErrorCode::kInvalidArgument,
                      "This operation does not accept uploadId without partNumber");
    }
    return copies ? kUploadPartCopy : kUploadPart;
}

// One of several configurations is asked for by its id.
Action with_id(Action list) {
    if (list == kListBucketAnalyticsConfigurations) return kGetBucketAnalyticsConfiguration;
    if (list == kListBucketInventoryConfigurations) return kGetBucketInventoryConfiguration;
    if (list == kListBucketMetricsConfigurations) return kGetBucketMetricsConfiguration;
    if (list == kListBucketIntelligentTieringConfigurations) {
        return kGetBucketIntelligentTieringConfiguration;
    }
    return list;
}

S3Result<Action> refine(const RequestHead& head, Action action) {
    const bool copies = head.header("x-amz-copy-source").has_value();
    if (action == kPutObject) return refine_put(head, copies);
    if (action == kUploadPart) return refine_part(head, copies);
    if (copies) {
        return refuse(ErrorCode::kInvalidArgument,
                      "You can only specify a copy source header for copy requests.");
    }
    if (action == kListObjects) return refine_list(head);
    return head.has_param("id") ? with_id(action) : action;
}

// SDKs say in x-id which operation they mean.
S3Result<Action> check_stated(const RequestHead& head, S3Result<Action> found) {
    const auto stated = head.param("x-id");
    if (!found || !stated || stated->empty() || *stated == to_string(*found)) return found;
    return std::unexpected(misplaced_bucket(
        head, "The URL says x-id=" + base::as_valid_utf8(*stated) + ", but it is the one of " +
                  std::string(to_string(*found)) + "."));
}

// Whether some operation is meant that there is no row for.
bool has_subresource(const RequestHead& head) {
    return std::ranges::any_of(head.query, [](const QueryParam& param) {
        const bool is_ours =
            std::ranges::find(kRouteRows, param.name, &RouteRow::subresource) != kRouteRows.end();
        return !param.name.empty() && (is_ours || (param.value.empty() && !is_common(param.name)));
    });
}

S3Result<Action> refuse_unknown(const RequestHead& head, Level level) {
    const bool has_other = has_subresource(head);
    if (level == Level::kService && (has_other || head.has_param("list-type"))) {
        return std::unexpected(misplaced_bucket(head, "The URL names no bucket."));
    }
    if (has_other && (head.method == "GET" || is_write(head.method))) {
        return refuse(ErrorCode::kNotImplemented, "This operation is not implemented.");
    }
    if (level == Level::kBucket && head.method == "POST") {
        S3Error error{ErrorCode::kPreconditionFailed, {}, {}, {}};
        error.details.emplace_back("Condition",
                                   "Bucket POST must be of the enclosure-type multipart/form-data");
        return std::unexpected(std::move(error));
    }
    return std::unexpected(not_allowed(head));
}

}  // namespace

bool takes_body(Action action) {
    static constexpr std::array kTakers = {kPutBucketAcl,         kPutObjectAcl,
                                           kCreateBucket,         kDeleteObjects,
                                           kPostObject,           kPutObject,
                                           kPutObjectTagging,     kUploadPart,
                                           kPutBucketTagging,     kPutBucketCors,
                                           kPutBucketEncryption,  kPutBucketLifecycleConfiguration,
                                           kPutBucketPolicy,      kPutBucketOwnershipControls,
                                           kPutPublicAccessBlock, kCompleteMultipartUpload,
                                           kPutBucketVersioning,  kPutObjectLockConfiguration,
                                           kPutObjectRetention,   kPutObjectLegalHold};
    return std::ranges::find(kTakers, action) != kTakers.end();
}

bool is_form_upload(const RequestHead& head, Level level) {
    return level == Level::kBucket && head.method == "POST" && !head.has_param("delete") &&
           lower_case(head.header("content-type").value_or("")).starts_with("multipart/form-data");
}

S3Result<std::string_view> subresource_of(const RequestHead& head) {
    std::string_view found;
    for (const QueryParam& param : head.query) {
        if (param.name.empty()) continue;
        const auto row = std::ranges::find(kRouteRows, param.name, &RouteRow::subresource);
        if (row == kRouteRows.end()) continue;
        if (!found.empty()) {
            return refuse(ErrorCode::kInvalidArgument,
                          "Conflicting or repeated sub-resources in the query string.");
        }
        found = row->subresource;
    }
    return found;
}

S3Result<Action> route(const RequestHead& head, Level level) {
    TRY_ASSIGN(const std::string_view subresource, subresource_of(head));
    if (is_form_upload(head, level)) {
        if (!subresource.empty()) return std::unexpected(not_offered(subresource));
        TRY(check_params(head, {}, {}));
        return kPostObject;
    }
    const auto row = std::ranges::find_if(kRouteRows, [&](const RouteRow& r) {
        return r.level == level && r.method == head.method && r.subresource == subresource;
    });
    if (row == kRouteRows.end()) return refuse_unknown(head, level);
    if (level == Level::kService && head.has_param("list-type")) return refuse_unknown(head, level);
    auto action = check_stated(head, refine(head, row->action));
    if (!action) return action;
    TRY(check_params(head, subresource, row->takes));
    return action;
}

}  // namespace hamster::s3
