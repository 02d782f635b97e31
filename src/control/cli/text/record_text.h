// Formats records of the change feed, the cluster's ordered log of changes that serves as the audit
// log, for a terminal. It also describes how far back the feed reaches, since old records are
// dropped. Pure.
#pragma once

#include <string>

#include "admin/ops/feed/events.h"

namespace hamster::cli {

// When, who, what, and from where. Without a line feed.
std::string record_line(const admin::AuditRecord& record);

// Describes what the feed holds, for `hamster status`.
std::string extent_text(const admin::FeedExtent& feed);
// How far back a search can see, as sentences.
std::string reach_text(const admin::AuditPage& page);

}  // namespace hamster::cli
