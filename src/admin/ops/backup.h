// What `hamster backup-metadata` asks for, and what the status says about it.
//
//   POST /v1/metadata/backup        writes a copy into the data directory
//   POST /v1/metadata/backup/look   -> {"done", "file", "log_entry", "time"} or "error"
//   POST /v1/metadata/backup/kept   {"log_entry"}: that copy is in a safe place now
//     -> {"noted"}: whether the cluster remembers it; not below level 7
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <string>

#include "admin/backend.h"

namespace hamster::admin {

// `backend` outlives the task.
runtime::Task<Result<std::string>> perform_on_backup(Backend* backend, std::string path,
                                                     boost::json::object body);
// null: none is known.
boost::json::value backup_status(const proto::BackupState& state);

}  // namespace hamster::admin
