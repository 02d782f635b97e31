// Makes the records of refused requests, sign-ins and reads, and hands them to the node's sink.
// Each function does nothing while the sink is off. Any loop.
#pragma once

#include <optional>
#include <string_view>

#include "base/ids.h"
#include "s3/audit/caller.h"
#include "s3/audit/sink.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

inline bool is_audited(const Context& context) {
    return context.audit != nullptr && context.audit->is_on();
}

// Whether this error of S3, IAM, STS or the console says that the sender is not known, or may not
// do this. A lock refuses with AccessDenied, too.
bool is_refusal(std::string_view error_code);

// What a request was about.
struct About {
    std::string_view bucket = {};
    std::string_view key = {};
    std::optional<base::VersionId> version = {};
    std::string_view subject = {};
};

// These three leave a record only if the error is a refusal. `caller` names no user if it is a
// stranger.
void note_refusal(const Context& context, const proto::Caller& caller, std::string_view error_code,
                  const About& about = {});
// `about`: null for what the request itself names.
void note_refusal(const Context& context, const VerifiedRequest& request, const S3Error& error,
                  const About* about = nullptr);
// The signature was not accepted. The key that it claims is shown only if there is such a key, and
// never as the user: anything else may be a secret in the wrong field.
void note_unverified(const Context& context, proto::Caller stranger, const S3Error& error,
                     const About& about = {});

// `error_code` is empty after a success.
void note_sign_in(const Context& context, const proto::Caller& caller, std::string_view error_code);

// These two after the request was allowed, and only if the bucket asks for its reads. `found` may
// be an error that the sender gets instead.
void note_read(const Context& context, const VerifiedRequest& request, const proto::Bucket& bucket,
               std::string_view key, const S3Result<proto::Version>& found);
void note_listing(const Context& context, const VerifiedRequest& request,
                  const proto::Bucket& bucket);

}  // namespace hamster::s3
