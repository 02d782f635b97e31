// Renders the records of the change feed (the audit log) as sentences for people, and as CSV. The
// node does this for the web console. The command line calls these functions itself, so that it
// also works with nodes of older releases. No I/O.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "admin/ops/feed/events.h"
#include "admin/wording/sentence.h"

namespace hamster::admin::wording {

// Says who did what. Where the request came from is added as an optional detail.
Sentence record_sentence(const AuditRecord& record);

// Return the CSV header and one row, each ending with CR LF. `record` is an `AuditRecord` as JSON.
std::string records_csv_head();
std::string record_csv(const boost::json::object& record);

}  // namespace hamster::admin::wording
