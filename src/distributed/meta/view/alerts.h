// Queries the destinations of alerts, whose URLs stay encrypted. It reads one row of a view, and
// may run on any thread.
#pragma once

#include "base/result.h"
#include "meta/view/view.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// In the order of their names.
Result<proto::AlertDestinations> alert_destinations(const View& view);

}  // namespace hamster::meta
