// Compares what a bucket here expires with what the source of an import expires. Imported versions
// keep their dates, so a rule that only this side has may delete them at once. Pure.
#pragma once

#include "proto/records.pb.h"

namespace hamster::importer {

// Whether `own` may expire a version earlier than the rules of the source do. It compares rules and
// not objects, so it errs towards true. Expiring uploads or lone delete markers does not count.
bool expires_earlier(const proto::Lifecycle::Rule& own, const proto::Lifecycle& source);

}  // namespace hamster::importer
