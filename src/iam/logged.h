// What the logs and the metrics say about a call of IAM or STS. Only parameters that are listed by
// name are shown: so no token, signature or external id reaches a log. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "base/log_record.h"
#include "iam/operations.h"
#include "s3/front/context.h"
#include "s3/front/query.h"

namespace hamster::iam {

// `operation`: null if there is none of the name that the query asks for.
s3::QueryName name_of_query(const s3::VerifiedQuery& query, const Operation* operation);

// The line for the log of changes. `error_code` is empty after a success. Nullopt: it gets none.
std::optional<base::LogRecord> change_record(const s3::VerifiedQuery& query,
                                             const Operation& operation,
                                             std::string_view error_code, s3::Context* context);

}  // namespace hamster::iam
