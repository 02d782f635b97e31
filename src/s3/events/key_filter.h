// The prefix and the suffix of a rule or a listener. AWS wants them form-encoded; MinIO takes them
// as they are, with * for any text. So each may have a second reading, and a key matches if either
// one does (meta::matches). Pure.
#pragma once

#include <string_view>

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::events {

// Both: InvalidArgument if it is longer than a key, or has a * that no reading can serve.
S3Result<> set_prefix(std::string_view text, proto::Notifications::Rule* rule);
S3Result<> set_suffix(std::string_view text, proto::Notifications::Rule* rule);

// Whether some key matches both.
bool share_a_key(const proto::Notifications::Rule& a, const proto::Notifications::Rule& b);

}  // namespace hamster::s3::events
