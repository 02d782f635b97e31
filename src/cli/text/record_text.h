// Records of the feed for people and for spreadsheets. Whatever users have put into a record stays
// text, and on one line. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "admin/ops/feed/events.h"

namespace hamster::cli {

// When, who, what, and from where. Without a line feed.
std::string record_line(const admin::AuditRecord& record);

// These two end with CR LF. `record` as the node has sent it.
std::string records_csv_head();
std::string record_csv(const boost::json::object& record);

// For `status`.
std::string extent_text(const admin::FeedExtent& feed);
// How far back a search can see, as sentences.
std::string reach_text(const admin::AuditPage& page);

}  // namespace hamster::cli
