// Records of the feed for people and for spreadsheets. The console gets this from its node. The
// command line calls it itself, so that it can ask older nodes too. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "admin/ops/feed/events.h"
#include "admin/wording/sentence.h"

namespace hamster::admin::wording {

// Who did what, and as a detail from where.
Sentence record_sentence(const AuditRecord& record);

// These two end with CR LF. `record`: an AuditRecord.
std::string records_csv_head();
std::string record_csv(const boost::json::object& record);

}  // namespace hamster::admin::wording
