// Object lock for auditors and operators: what `hamster retention` and `accept-time` ask for.
//
//   POST /v1/retention {"bucket": NAME, "after": PLACE}
//     -> {"versions": [{"key", "version_id", "latest", "size", "locked", "mode", "retain_until",
//                       "retention_since", "legal_hold", "legal_hold_since"}, ...],
//         "bypasses": [{"user", "times", "first", "last", "last_key", "last_version_id",
//                       "last_action"}, ...],
//         "held", "rollbacks": as below,
//         "next": PLACE or null}
//   POST /v1/retention/hold {"bucket": NAME}
//     -> {"held", "rollbacks": [{"time", "to", "node", "source", "holds", "released"}, ...]}
//   POST /v1/retention/release {"bucket": NAME, "rollbacks": how many the operator was shown}
//   POST /v1/time/accept {"time": TIME}     as the status shows it
//
// Only versions that have or had a lock are listed, a page at a time: PLACE is what the page before
// called "next". A page may be empty. "bypasses", "held" and "rollbacks" come with the last page.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "base/result.h"
#include "meta/group.h"
#include "runtime/task.h"

namespace hamster::admin {

// Not for a loop. kInvalid: the body makes no sense; kNotFound.
Result<std::string> retention_report(const meta::View& view, const boost::json::object& body);
Result<std::string> bucket_hold(const meta::View& view, const boost::json::object& body);
// `group` outlives these tasks.
runtime::Task<Result<std::string>> release_bucket(meta::Group* group, boost::json::object body);
runtime::Task<Result<std::string>> accept_time(meta::Group* group, boost::json::object body);

}  // namespace hamster::admin
