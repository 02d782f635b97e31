// The setting drop-first-slash: in a request, `/a` and `//a` mean the key `a`, as in MinIO. The
// slashes go after the signature is checked and before anything is authorized (docs/adr/0083).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "s3/front/context.h"

namespace hamster::s3 {

// With the first slash, doubled ones go too. A key of nothing but slashes stays as it is: it must
// not come to mean the bucket. Pure.
std::string key_without_slash(std::string_view key);

// Never for the console, which shows and checks keys as they are stored.
S3Result<bool> drops_first_slash(const Context& context, const meta::View& view);

// Whether the setting could change the head of the request. Pure.
bool has_first_slash(const VerifiedRequest& request);

// What such a request means; null: what it says. The pointers outlive the task.
runtime::Task<S3Result<std::unique_ptr<VerifiedRequest>>> follow_first_slash(
    Context* context, const VerifiedRequest* request);

}  // namespace hamster::s3
