// What a declaration may not do to a bucket, although S3 allows it. Pure.
#pragma once

#include "proto/records.pb.h"

namespace hamster::admin::declare {

// Whether new versions would be locked less long or less hard.
bool is_weaker(const proto::ObjectLock& next, const proto::ObjectLock& now);

// A rule that may delete a version sooner than the present rules would. Null: there is none.
const proto::Lifecycle::Rule* rule_that_deletes_more(const proto::Lifecycle& next,
                                                     const proto::Lifecycle& now);

}  // namespace hamster::admin::declare
