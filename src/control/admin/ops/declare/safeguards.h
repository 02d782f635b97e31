// Detects changes to a bucket that S3 allows but that put stored data at risk. `hamster apply`
// (apply.h) refuses a weaker default retention, and needs -force for a lifecycle rule that deletes
// more from a bucket that has data. So an edit of a declaration cannot do either unnoticed. No I/O.
#pragma once

#include "proto/records.pb.h"

namespace hamster::admin::declare {

// Returns whether new versions would be locked for a shorter time, or lose COMPLIANCE mode.
bool is_weaker(const proto::ObjectLock& next, const proto::ObjectLock& now);

// Returns a rule of `next` that may delete a version sooner than the rules of `now` would, or null.
const proto::Lifecycle::Rule* rule_that_deletes_more(const proto::Lifecycle& next,
                                                     const proto::Lifecycle& now);

}  // namespace hamster::admin::declare
