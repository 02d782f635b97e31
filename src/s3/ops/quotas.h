// Refuses a write that a quota has no room for, before its body is read or copied. Apply has the
// last word (meta/apply/apply_quota.cc): these checks only save the work. In a cluster without
// quotas they read nothing.
#pragma once

#include <cstdint>
#include <string>

#include "base/metrics.h"
#include "s3/ops/access.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// `size`: the least that the new object has.
S3Result<> check_room_for_object(const BucketAccess& access, const std::string& key,
                                 std::uint64_t size);
S3Result<> check_room_for_part(const BucketAccess& access, const base::UploadId& upload,
                               std::uint32_t number, std::uint64_t size);

base::Counter& quota_refusals(base::Metrics* metrics);

}  // namespace hamster::s3::ops
