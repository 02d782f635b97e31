// Looks up the bucket that a request of the console names, with the errors that S3 would give.
#pragma once

#include <string>
#include <utility>

#include "iam/fault.h"
#include "meta/view/view.h"
#include "s3/front/bucket_name.h"

namespace hamster::console {

inline iam::Outcome<proto::Bucket> named_bucket(const meta::View& view, const std::string& name) {
    if (!s3::is_valid_bucket_name(name)) return s3::refuse(s3::ErrorCode::kInvalidBucketName);
    TRY_ASSIGN(auto bucket, view.bucket(name));
    if (!bucket) return s3::refuse(s3::ErrorCode::kNoSuchBucket);
    return std::move(*bucket);
}

}  // namespace hamster::console
