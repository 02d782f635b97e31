// The S3 handlers of GET, PUT and DELETE /bucket?lifecycle: the rules that say when versions and
// unfinished uploads expire. These handlers only store the rules, and give an id to each that lacks
// one. Expired objects are deleted in the background, by the module `reconcile`.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_lifecycle(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_lifecycle(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> delete_bucket_lifecycle(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body);

}  // namespace hamster::s3::ops
