// Whether other tags would open a version to the public. Pure.
#pragma once

#include "access/policy.h"
#include "proto/records.pb.h"

namespace hamster::s3::ops {

// A public Allow of this bucket policy may begin to apply, or a Deny beside it cease to. In doubt,
// true.
bool tags_publish(const access::Policy& policy, const proto::ObjectHeaders& before,
                  const proto::ObjectHeaders& after);

}  // namespace hamster::s3::ops
