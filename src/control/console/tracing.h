// Adds to the live request trace (`hamster trace`) what only the console's endpoint knows about a
// request: which access key it claims, and why it was refused. Each function does nothing while no
// trace is running.
#pragma once

#include <string_view>

#include "admin/http_server.h"
#include "console/call.h"

namespace hamster::console {

// Records the access key that the client claims, before it is verified.
void trace_claim(const Call& call, std::string_view access_key_id);
void trace_refusal(const Call& call, const s3::S3Error& error);
void trace_fault(const Call& call, const iam::Fault& fault);
// `error` is that of Authenticator::verify_secret().
void trace_wrong_pair(const Call& call, const s3::S3Error& error);
// `operation`: the name of an admin operation.
void trace_answer(const Call& call, std::string_view operation, const admin::HttpResponse& answer);

}  // namespace hamster::console
