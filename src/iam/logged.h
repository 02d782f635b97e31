// What the logs, the feed and the metrics say about a call of IAM or STS. Only parameters that are
// listed by name are shown: so no token, signature or external id reaches a log. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "base/log_record.h"
#include "iam/operations.h"
#include "iam/web_token.h"
#include "s3/front/context.h"
#include "s3/front/query.h"

namespace hamster::iam {

// PROVIDER:SUBJECT, as the records of the role's session will name the person.
std::string person_of(const WebToken& token);
// For the command of the call. `token`: verified; null if the call has none. Documents are among
// the details only if it `is_accepted`: one that is refused may be the wrong file.
proto::Caller caller_of_query(const s3::VerifiedQuery& query, const Operation& operation,
                              const WebToken* token, const s3::Context& context, bool is_accepted);

// `operation`: null if there is none of the name that the query asks for.
s3::QueryName name_of_query(const s3::VerifiedQuery& query, const Operation* operation);

// The line for the log of changes. `error_code` is empty after a success. Nullopt: it gets none.
std::optional<base::LogRecord> change_record(const s3::VerifiedQuery& query,
                                             const Operation& operation,
                                             std::string_view error_code, s3::Context* context);

}  // namespace hamster::iam
