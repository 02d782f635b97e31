// Gives a policy the meaning that it has in MinIO (docs/adr/0087). Pure.
#pragma once

#include <string>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

// For people, if it has a condition on something that only MinIO tells: a Deny would never hold.
std::string why_not_as_in_minio(const Policy& policy);

// For a valid policy of a user, group or key that a client of MinIO sends. It keeps its statements,
// and gets more, by which it means the same as there.
std::string with_minio_meaning(std::string_view json);
// Without those, if they are exactly what would be added.
std::string as_written_for_minio(std::string_view json);

}  // namespace hamster::access
