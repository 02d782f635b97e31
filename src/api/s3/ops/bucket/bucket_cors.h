// The S3 handlers of GET, PUT and DELETE /bucket?cors, and the XML form of that setting. CORS rules
// say which web pages of other origins may use the bucket. These handlers only store the rules;
// s3/front/cross_origin.h applies them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/context.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxCorsRules = 100;    // S3
inline constexpr std::size_t kMaxCorsIdBytes = 255;  // S3

runtime::Task<S3Result<Reply>> get_bucket_cors(Context* context, const VerifiedRequest* request,
                                               RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_cors(Context* context, const VerifiedRequest* request,
                                               RequestBody* body);
runtime::Task<S3Result<Reply>> delete_bucket_cors(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body);

// Parses <CORSConfiguration>; fails with MalformedXML or InvalidRequest. Both functions are pure.
S3Result<proto::Cors> parse_cors(std::string_view body);
std::string render_cors(const proto::Cors& cors);

}  // namespace hamster::s3::ops
