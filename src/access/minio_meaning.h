// Gives a policy the meaning that it has in MinIO (docs/adr/0087). Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::access {

// For a valid policy of a user, group or key that a client of MinIO sends. It keeps its statements,
// and gets more, by which it means the same as there.
std::string with_minio_meaning(std::string_view json);
// Without those, if they are exactly what would be added.
std::string as_written_for_minio(std::string_view json);

}  // namespace hamster::access
