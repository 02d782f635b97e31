#include "s3/auth/read_only.h"

#include <algorithm>
#include <array>
#include <string>

#include "meta/schema/site_versions.h"
#include "meta/view/site.h"
#include "meta/view/site_buckets.h"
#include "s3/front/operations.h"

namespace hamster::s3 {

namespace {

// The operations needed for deleting. A legal hold or a bucket policy may have to be removed first.
constexpr std::array<std::string_view, 6> kServeDeleting{
    "DeleteObject",         "DeleteObjects",      "DeleteBucket",
    "AbortMultipartUpload", "PutObjectLegalHold", "DeleteBucketPolicy"};

// The operations for replicas check their sender themselves.
bool is_change_by_client(const Route& route) {
    return route.method != "GET" && route.method != "HEAD" && route.subresource != "replica";
}

// Returns an empty string if the change is allowed.
Result<std::string> why_not_writable(const meta::View& view, const Identity& who,
                                     const AuthzRequest& question) {
    TRY_ASSIGN(const proto::Site site, meta::site_of(view));
    std::string why(meta::why_read_only(site));
    if (!meta::is_second_site(site) || who.is_anonymous() || rights_of(who).is_followed ||
        std::ranges::count(kServeDeleting, question.operation->name) == 0) {
        return why;
    }
    TRY_ASSIGN(const auto bucket, view.bucket(question.bucket));
    const auto id = bucket ? base::BucketId::from_bytes(bucket->bucket_id()) : std::nullopt;
    if (!id) return why;
    TRY_ASSIGN(const proto::Allowance allowed, meta::allowance_of(view, *id));
    if (allowed.deletes()) return std::string();
    return why + " To delete here, run `hamster site allow " + std::string(question.bucket) +
           " -deletes`.";
}

}  // namespace

S3Result<> check_writable(const meta::View& view, const Identity& who,
                          const AuthzRequest& question) {
    if (!is_change_by_client(question.operation->route)) return {};
    const auto why = why_not_writable(view, who, question);
    if (!why) return std::unexpected(from_error(why.error()));
    if (why->empty()) return {};
    return refuse(ErrorCode::kSiteReadOnly, *why);
}

}  // namespace hamster::s3
