// The checks of a signature that need no secret key: the request has at most one, its region and
// time are right, and it covers all headers that it must. The authenticator runs them before it
// looks the key up. The functions do no I/O.
#pragma once

#include <cstdint>
#include <string>

#include "s3/auth/auth_header.h"
#include "s3/auth/sigv2.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

inline constexpr std::uint64_t kMaxSkewMs = 15 * 60 * 1000;  // S3

// Whether the request is signed in any way. Fails with InvalidArgument if it is signed in more than
// one.
S3Result<bool> has_signature(const RequestHead& head);
// Whether the request is signed with Signature Version 2.
bool is_version_2(const RequestHead& head);

// What the scope of a signature must name.
struct WantedScope {
    bool is_s3 = false;                      // else the service is checked by IAM or STS
    std::optional<std::string_view> region;  // nullopt: any
};

// These two parse the signature and run the checks. Its fields are a *claim* until the signature
// has been verified. Both put the parameters that stand for headers among the headers of `head`
// (query_headers.h). A ParsedSignature points into `head`. Version 4 also removes the unsigned
// headers that a CDN has added.
S3Result<ParsedSignature> checked_claim_v4(RequestHead& head, const WantedScope& wanted,
                                           std::uint64_t now_ms);
S3Result<ParsedSignatureV2> checked_claim_v2(RequestHead& head, std::uint64_t now_ms);

S3Result<> check_scope(const ParsedSignature& claim, const WantedScope& wanted);

}  // namespace hamster::s3
