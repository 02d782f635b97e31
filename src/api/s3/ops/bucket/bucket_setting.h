// Reads and writes one setting of a bucket (CORS, lifecycle, policy and so on), for the S3 handlers
// of those settings. Each function authorizes the request first. A setting is one row of the
// metadata, which exists only while it is set.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "proto/records.pb.h"
#include "s3/auth/rights.h"
#include "s3/front/context.h"

namespace hamster::s3::ops {

// Of a body that configures something outside the table of settings, such as versioning.
inline constexpr std::size_t kMaxSettingBytes = 64ULL << 10;

// Returns the setting, or fails with the code `missing` if it is not set.
runtime::Task<S3Result<proto::BucketSetting>> read_setting(Context* context,
                                                           const VerifiedRequest* request,
                                                           proto::BucketSetting::SettingCase kind,
                                                           ErrorCode missing);
// The body of a PUT, read only when the request is allowed. MissingRequestBodyError when empty.
runtime::Task<S3Result<std::string>> read_setting_body(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body,
                                                       std::size_t limit = kMaxSettingBytes);
// The same, with the limit that the table of settings has for `kind`.
runtime::Task<S3Result<std::string>> read_setting_body(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body,
                                                       proto::BucketSetting::SettingCase kind);
// Commits `setting`, or removes it if that is nullopt, and responds with `status`. `sent` is as in
// Question.
runtime::Task<S3Result<Reply>> write_setting(Context* context, const VerifiedRequest* request,
                                             proto::BucketSetting::SettingCase kind,
                                             std::optional<proto::BucketSetting> setting,
                                             int status, const SentFacts* sent = nullptr);

}  // namespace hamster::s3::ops
