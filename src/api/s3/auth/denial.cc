#include "s3/auth/denial.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "base/log_record.h"
#include "kv/cold_reads.h"
#include "s3/trace/trace.h"

namespace hamster::s3 {

namespace {

void log_denial(std::string_view request_id, std::string_view reason) {
    if (!kv::NonBlockingReads::check()) return;  // the request will be authorized again
    constexpr auto kShown = base::LogRecord::Shown::kInMessage;
    base::LogRecord("access", fmt::format("{} denied: {}", request_id, reason))
        .text("request_id", request_id, kShown)
        .text("denied", reason, kShown)
        .write();
}

}  // namespace

std::unexpected<S3Error> deny(const Context& context, std::string_view request_id,
                              const PlainDenial& denial) {
    if (context.settings->access_log) log_denial(request_id, denial.why);
    if (!is_traced(context)) return refuse(ErrorCode::kAccessDenied);
    Reason reason{fmt::format("The caller may not do {} on {}: {}.", denial.action, denial.resource,
                              denial.why),
                  std::string(denial.action), std::string(denial.resource)};
    if (denial.why == kBucketOfAnother)
        reason.text += " Neither the caller nor the bucket has a policy that could allow it.";
    return refuse_for(ErrorCode::kAccessDenied, std::make_shared<const Reason>(std::move(reason)));
}

std::unexpected<S3Error> deny(const Context& context, std::string_view request_id,
                              const AccessCheck& check, std::string_view of_acls) {
    if (context.settings->access_log) log_denial(request_id, check.reason());
    if (!is_traced(context)) return refuse(ErrorCode::kAccessDenied);
    Reason reason = reason_of(check);
    if (!of_acls.empty() && check.decision().by == access::Decision::By::kNobody)
        reason.text.append(" ").append(of_acls);
    return refuse_for(ErrorCode::kAccessDenied, std::make_shared<const Reason>(std::move(reason)));
}

}  // namespace hamster::s3
