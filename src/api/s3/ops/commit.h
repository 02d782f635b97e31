// Commits a metadata command through Raft for an S3 handler, and maps the state machine's
// rejections (proto::Answer) to S3 errors. A command whose outcome is unknown is proposed again
// under the same request id, so it takes effect at most once. Every command records its caller, for
// the audit log.
#pragma once

#include "meta/group.h"
#include "proto/commands.pb.h"
#include "runtime/world.h"
#include "s3/front/context.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// Returns the S3 error for a result other than OK.
S3Error error_of(const proto::Answer& answer);

inline constexpr int kMaxProposals = 3;  // of one command, while its outcome is unknown

// The result of an applied command, which may be a rejection.
struct Committed {
    proto::Answer answer;
    [[nodiscard]] bool ok() const { return answer.status() == proto::Answer::OK; }
};
// Proposes the command, and retries while its outcome is unknown. If it stays unknown, fails with
// ServiceUnavailable: the client must then find out whether it took effect. The pointers must
// outlive the call.
runtime::Task<S3Result<Committed>> commit(Context* context, const VerifiedRequest* request,
                                          proto::Command command);
// Like commit(), but leaves `command` with the caller for reuse. Its `caller` field must be set.
runtime::Task<S3Result<Committed>> commit_and_keep(runtime::World* world, meta::Group* group,
                                                   proto::Command* command);

}  // namespace hamster::s3::ops
