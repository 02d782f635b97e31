// What policies call the right to do each operation.
// https://docs.aws.amazon.com/AmazonS3/latest/userguide/using-with-s3-policy-actions.html
#pragma once

#include <string_view>
#include <vector>

#include "proto/records.pb.h"
#include "s3/auth/question.h"
#include "s3/front/action.h"
#include "s3/front/request.h"

namespace hamster::s3 {

// "s3:GetObject"; where a version is named, "s3:GetObjectVersion".
std::string_view permission_of(Action action, bool names_version);

// What else a question needs because of what the request asks for: tags, an ACL, locks, getting
// past governance mode. `bucket`: null if it does not exist yet.
std::vector<std::string_view> more_permissions(const VerifiedRequest& request,
                                               const Question& question,
                                               const proto::Bucket* bucket);

// A permission that the question does not need, but whose Deny refuses it. Empty: there is none.
// An object without a version id is also the version `null`, so both names count for it.
std::string_view other_name_of(const Question& question, const proto::Bucket& bucket);

}  // namespace hamster::s3
