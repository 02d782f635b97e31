// Takes out of a bug report what may be a secret or the key of an object: what other stores,
// receivers and programs have said, all of a URL but its host, and the keys of metadata rows. Pure.
#pragma once

#include "admin/ops/report.h"

namespace hamster::admin {

Result<BugReport> redacted(BugReport report);

}  // namespace hamster::admin
