// Implements the cluster setting drop-first-slash, for applications that were written for MinIO: in
// a request, the keys `/a` and `//a` then mean the key `a`. The slashes are removed after the
// signature is checked and before anything is authorized (docs/adr/0083).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "s3/front/context.h"

namespace hamster::s3 {

// If the key starts with a slash, removes that and collapses doubled slashes. A key of nothing but
// slashes stays as it is: it must not come to mean the bucket. Pure.
std::string key_without_slash(std::string_view key);

// Whether the setting is on. Never for the console, which shows and checks keys as they are stored.
S3Result<bool> drops_first_slash(const Context& context, const meta::View& view);

// Whether the setting could change the head of the request. Pure.
bool has_first_slash(const VerifiedRequest& request);

// Returns the rewritten request, or null if the setting is off. The pointers must outlive the task.
runtime::Task<S3Result<std::unique_ptr<VerifiedRequest>>> follow_first_slash(
    Context* context, const VerifiedRequest* request);

}  // namespace hamster::s3
