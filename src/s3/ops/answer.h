// Commits a metadata command, and turns a refusal into an S3 error. A command whose outcome is
// unknown is proposed again under the same request id, so it takes effect at most once. Every
// command names its caller.
#pragma once

#include "meta/group.h"
#include "proto/commands.pb.h"
#include "runtime/world.h"
#include "s3/front/context.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// The refusal behind an answer other than OK. Pure.
S3Error error_of(const proto::Answer& answer);

inline constexpr int kMaxProposals = 3;  // of one command, while its outcome is unknown

// Proposes the command; again, under the same request id, while its outcome is unknown. The answer
// may be a refusal. The pointers outlive the call. kUnknownOutcome in the end is
// ServiceUnavailable: the client, too, must ask what became of it.
struct Committed {
    proto::Answer answer;
    [[nodiscard]] bool ok() const { return answer.status() == proto::Answer::OK; }
};
runtime::Task<S3Result<Committed>> commit(Context* context, const VerifiedRequest* request,
                                          proto::Command command);
// The same for a command that is needed again, and names its caller already.
runtime::Task<S3Result<Committed>> commit_and_keep(runtime::World* world, meta::Group* group,
                                                   proto::Command* command);

}  // namespace hamster::s3::ops
