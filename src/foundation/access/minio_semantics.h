// Makes a policy that arrives through MinIO's APIs mean the same in Hamster as in MinIO
// (docs/adr/0087). The same text can mean different things: in MinIO, s3:GetObject also covers
// s3:GetObjectVersion, for example. So statements are added to the policy before it is stored, and
// removed again when a MinIO client reads it. No I/O.
#pragma once

#include <string>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

// Returns a message for the user if the policy has a condition on a value that only MinIO provides,
// so that a Deny with it would never apply. Otherwise returns an empty string.
std::string minio_incompatibility(const Policy& policy);

// Takes a valid policy of a user, group or key from a MinIO client. Returns it with its own
// statements, plus those that give it the same meaning as in MinIO.
std::string with_minio_semantics(std::string_view json);
// Removes the added statements again, if they are exactly what with_minio_semantics() would add.
std::string as_written_for_minio(std::string_view json);

}  // namespace hamster::access
