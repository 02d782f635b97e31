// MinIO's listening request: an answer without end, with one line for each event since the request.
// It follows the feed as this node has applied it, and holds only a sequence between two looks.
//
// Invariants: no event is left out while the answer goes on; and an event is sent only if the
// caller may hear of it according to the view that it was read from.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::events {

// Of one bucket, or of all buckets if the request names none.
runtime::Task<S3Result<Reply>> listen(Context* context, const VerifiedRequest* request,
                                      RequestBody* body);

}  // namespace hamster::s3::events
