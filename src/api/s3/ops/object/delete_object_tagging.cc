#include "s3/ops/object/delete_object_tagging.h"

#include "s3/ops/object/put_object_tagging.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_object_tagging(Context* context,
                                                     const VerifiedRequest* request, RequestBody*) {
    return replace_tags(context, request, Tags(), 204);
}

}  // namespace hamster::s3::ops
