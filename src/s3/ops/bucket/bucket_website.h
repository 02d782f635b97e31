// GET, PUT and DELETE /bucket?website: how the listener for websites serves the bucket. The setting
// gives nobody any access.
#pragma once

#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_website(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_website(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body);
runtime::Task<S3Result<Reply>> delete_bucket_website(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);

// <WebsiteConfiguration>. MalformedXML, InvalidArgument, InvalidRequest. Pure, like the next two.
S3Result<proto::Website> parse_website(std::string_view body);
std::string render_website(const proto::Website& website);
// For one that did not come from parse_website(): whether a client could have set it.
S3Result<> check_website(const proto::Website& website);

}  // namespace hamster::s3::ops
