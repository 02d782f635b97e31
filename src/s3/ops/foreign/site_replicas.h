// What the role of this site means for those who send replicas: docs/formats/site-versions.md.
#pragma once

#include "proto/replica.pb.h"
#include "s3/ops/access.h"
#include "s3/ops/foreign/intake.h"

namespace hamster::s3::ops {

// Refuses a sender that the role keeps out. `is_named`: by the setting `replicas` of the bucket.
S3Result<> check_sender_at_site(const BucketAccess& access, bool is_named);
// No policy keeps this one out: those of the bucket were written for the first site's clients.
S3Result<bool> is_from_first_site(const BucketAccess& access);
// Sets what only the receiver can know of Foreign.site. Any other sender has none afterwards.
S3Result<> complete_from_site(const BucketAccess& access, const proto::ReplicaRequest& asked,
                              ForeignVersion* version);

}  // namespace hamster::s3::ops
