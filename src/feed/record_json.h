// The one JSON form of a record, for the admin API and for exported files. It loses nothing: the
// record that is read from it has the bytes that were hashed. Pure.
//
// The keys are the names of the fields; a time `x_ms` is `x`, in ISO 8601. Enums have their names
// (record_names.h), version ids are as S3 shows them, other ids are hexadecimal. What is 0, false
// or empty is left out, except `sequence`, `time`, `kind`, `cause`, and `size` beside an `etag`.
#pragma once

#include <boost/json/object.hpp>

#include "base/result.h"
#include "proto/records.pb.h"

namespace hamster::feed {

// `record` is regular (meta::make_regular).
boost::json::object record_json(const proto::FeedRecord& record);
// kInvalid, with the key, unless record_json() would write exactly these keys and values.
Result<proto::FeedRecord> record_from_json(const boost::json::object& json);

}  // namespace hamster::feed
