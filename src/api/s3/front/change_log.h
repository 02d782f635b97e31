// Writes a log line for each administrative change that arrives at the S3 address: creating and
// deleting buckets, and all their settings. This logging is always on, so an unauthenticated client
// must not be able to flood it: an anonymous request gets a line only if it succeeds, and lines
// about failures are rate-limited (rejection_log_limiter.h). May be called on any I/O loop.
#pragma once

#include <optional>
#include <string_view>

#include "base/log_record.h"
#include "s3/audit/caller.h"
#include "s3/front/context.h"

namespace hamster::s3 {

// Returns the common fields of the line: the operation, the caller and the client's address.
// `error_code` is empty after a success. Returns nullopt if no line is to be written.
std::optional<base::LogRecord> change_record(std::string_view operation,
                                             std::string_view error_code, const RequestSender& by,
                                             Context* context);

bool changes_bucket(const Operation& operation);
// Calls the handler of such an operation, and writes the line before the client gets its reply.
runtime::Task<S3Result<Reply>> run_bucket_change(Context* context, const VerifiedRequest* request,
                                                 RequestBody* body);

}  // namespace hamster::s3
