// The log of changes, for requests that arrive at the address of S3: making and deleting buckets,
// and all their settings. It is always on, so a stranger must not be able to fill it: a request
// without a good signature gets a line only if it succeeds. Any loop.
#pragma once

#include <optional>
#include <string_view>

#include "base/log_record.h"
#include "s3/audit/caller.h"
#include "s3/front/context.h"

namespace hamster::s3 {

// The start of the line: what was asked, by whom, and from where. `error_code` is empty after a
// success. Nullopt: it gets no line.
std::optional<base::LogRecord> change_record(std::string_view operation,
                                             std::string_view error_code, const Changer& by,
                                             Context* context);

bool changes_bucket(const Operation& operation);
// Calls the handler of such an operation, and writes the line before the client gets its reply.
runtime::Task<S3Result<Reply>> run_bucket_change(Context* context, const VerifiedRequest* request,
                                                 RequestBody* body);

}  // namespace hamster::s3
