// Removes from a bug report (report.h) everything that may be a secret or the key of an object:
// text that other stores, webhook receivers and external programs have returned, all of a URL
// except its scheme and host, and the keys of metadata rows. No I/O.
#pragma once

#include "admin/ops/report.h"

namespace hamster::admin {

Result<BugReport> redacted(BugReport report);

}  // namespace hamster::admin
