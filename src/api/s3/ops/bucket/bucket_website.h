// The S3 handlers of GET, PUT and DELETE /bucket?website, and the XML form of that setting: the
// index document, error document and redirects with which the bucket is served as a static website
// (s3/website/serve.h). The setting gives nobody any access; the objects must be public too.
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

// Parses <WebsiteConfiguration>. Fails with MalformedXML, InvalidArgument or InvalidRequest. Pure,
// like the next two.
S3Result<proto::Website> parse_website(std::string_view body);
std::string render_website(const proto::Website& website);
// Validates a setting that did not come from parse_website(), by the same rules.
S3Result<> check_website(const proto::Website& website);

}  // namespace hamster::s3::ops
