// Opens the bucket of a request: takes a current view of the metadata, finds the bucket and asks
// the authorizer. A handler must do this before it reads or changes anything in a bucket.
#pragma once

#include <string_view>

#include "meta/group.h"
#include "meta/view/outline.h"
#include "s3/auth/authorize.h"
#include "s3/front/context.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

struct BucketAccess {
    meta::Group* group;  // that holds the bucket
    meta::View view;     // of that group
    proto::Bucket bucket;
    base::BucketId id;
    // Both outlive it.
    Context* context = nullptr;
    const VerifiedRequest* request = nullptr;
    bool is_read = false;  // the request reads an object here

    // The version that such a request names, read without holding up the loop.
    struct ReadAhead {
        std::string key;
        std::optional<base::VersionId> id;
        Result<std::optional<meta::VersionOutline>> found;
    };
    mutable std::optional<ReadAhead> ahead = {};
    // As VersionOutline::find(). It takes what was read ahead, if that is it.
    [[nodiscard]] Result<std::optional<meta::VersionOutline>> outline_of(
        const std::string& key, const std::optional<base::VersionId>& name) const;

    // Who may not list a key does not learn that it is missing: AccessDenied. The visitor of a
    // website does, if any object there would be public.
    [[nodiscard]] bool hides_missing(const std::string& key) const;
    // Authorizes the request's own operation, after precheck_bucket().
    [[nodiscard]] S3Result<> authorize_with(const SentFacts& sent) const;
};

// Authorizes the request's own operation on its own bucket and key, x-amz-expected-bucket-owner
// included. `sent`: as in Question.
runtime::Task<S3Result<BucketAccess>> open_bucket(Context* context, const VerifiedRequest* request,
                                                  const SentFacts* sent = nullptr);
// For operations that policies judge by what they have yet to read. This does NOT authorize them:
// see Question::is_precheck.
runtime::Task<S3Result<BucketAccess>> precheck_bucket(Context* context,
                                                      const VerifiedRequest* request);
// The same for another bucket or key that the request names (the source of a copy).
// `owner_header`: the header that may name the expected owner.
// What `question` points to outlives the task.
runtime::Task<S3Result<BucketAccess>> open_named_bucket(Context* context,
                                                        const VerifiedRequest* request,
                                                        Question question,
                                                        const char* owner_header);

// Takes from the reply to a GET or HEAD what needs a permission that the caller lacks.
void hide_unpermitted(Context* context, const BucketAccess& access, const VerifiedRequest& request,
                      Reply& reply);

// AccessDenied when the header is there and names somebody else. Pure.
S3Result<> check_expected_owner(const RequestHead& head, std::string_view owner_header,
                                const proto::Bucket& bucket);

}  // namespace hamster::s3::ops
