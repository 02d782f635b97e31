// The prefix and suffix filters on object keys in a notification rule or an event listener. AWS
// expects them form-encoded; MinIO takes them literally, with * as a wildcard. So each filter may
// be stored in two interpretations, and a key matches if either one does (meta::matches). No I/O.
#pragma once

#include <string_view>

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::events {

// Both fail with InvalidArgument if the text is longer than a key, or has a * anywhere but at the
// end of a prefix or the start of a suffix.
S3Result<> set_prefix(std::string_view text, proto::Notifications::Rule* rule);
S3Result<> set_suffix(std::string_view text, proto::Notifications::Rule* rule);

// Whether some key matches both.
bool share_a_key(const proto::Notifications::Rule& a, const proto::Notifications::Rule& b);

}  // namespace hamster::s3::events
