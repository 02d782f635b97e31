// Master keys of encrypted objects: what `hamster kms key` and `rotate-key` ask for. The cluster's
// own key has the name "".
//
//   GET  /v1/master-keys
//     -> {"keys": [{"name", "created", "version", "disabled", "objects", "waiting", "rotating",
//                   "kept_by", "needs_old_master_key", "locked", "locked_version",
//                   "locked_objects"}, ...]}
//   POST /v1/master-keys/create | rotate | disable | enable {"name": NAME}
//     rotate also takes "lost": true, and then goes on without the versions that do not open.
//
// "objects" counts stored bodies: a copy adds none, each part of an upload is one. "waiting" of
// them are still sealed under an older version: after a rotation, until it is 0 and "rotating" is
// false. "locked" says why a node cannot open "locked_version", the newest such version; else they
// are empty and 0. "locked_objects" need a version that a node cannot open.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>

#include "admin/backend.h"
#include "base/result.h"
#include "runtime/task.h"

namespace hamster::admin {

// `backend` outlives the tasks, and is not starting.
runtime::Task<Result<std::string>> master_keys(Backend* backend);
// kPrecondition: a node could not open the new key, or the old one.
runtime::Task<Result<std::string>> change_master_key(Backend* backend, std::string path,
                                                     std::string name, bool is_lost);

}  // namespace hamster::admin
