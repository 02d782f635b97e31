// Policies that MinIO takes and AWS refuses. They are put into AWS's form before they are stored,
// so nodes and sites of every release read them alike. Pure; any thread.
// See docs/reference/minio-forms.md.
#pragma once

#include <string>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

// A valid policy is answered as it is. What has no clear meaning stays, in its line, so that
// parse_policy() names it. `bucket`: of a bucket policy.
std::string in_aws_form(std::string_view json, PolicyKind kind, std::string_view bucket = {});

// A Version and an empty Statement: so applications of MinIO make a bucket private.
bool means_no_policy(std::string_view json);

}  // namespace hamster::access
