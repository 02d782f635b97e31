// Which objects cannot be read, or hardly: what `hamster objects` asks for, a page at a time.
//
//   POST /v1/objects/unsafe {"at_risk": BOOL, "lost": BOOL, "after": PLACE}
//     -> {"objects": [{"bucket", "key", "version_id", "latest", "size", "state"}, ...],
//         "next": PLACE or null}
//
// A lost version has "accepted": TIME, once the operator has accepted that.
// PLACE is what the page before called "next"; without it the first page comes. A page may be
// empty and still have a next one.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "base/result.h"
#include "reconcile/losses/risk_survey.h"
#include "runtime/task.h"

namespace hamster::admin {

// `survey` outlives the task. kInvalid: the body makes no sense.
runtime::Task<Result<std::string>> unsafe_objects(reconcile::RiskSurvey* survey,
                                                  boost::json::object body);

}  // namespace hamster::admin
