// Whether the whole cluster is encrypted: what `hamster encrypt` asks for.
//
//   POST /v1/encryption {"do": "on" | "off" | "existing" | "look" | "stop"}
//     -> {"on"}, and but for the first two {"running", "bytes_at_start", "blobs_left",
//     "bytes_left"}
//
// "existing" and "stop" are about the bodies that are there already, and so is what is left.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "admin/backend.h"
#include "base/result.h"
#include "runtime/task.h"

namespace hamster::admin {

// `backend` outlives the task. Not while it is starting.
runtime::Task<Result<std::string>> change_encryption(Backend* backend, boost::json::object body);

}  // namespace hamster::admin
