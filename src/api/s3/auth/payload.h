// Describes how the body of a request must be verified: by its signed hash or its signed chunks,
// its trailers and its length. The authenticator derives this PayloadPlan from the head, before the
// body arrives; BodyVerifier and the aws-chunked decoder carry it out. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "s3/auth/sigv4.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

enum class PayloadMode {
    kHash,             // x-amz-content-sha256 is the hash of the body
    kUnsigned,         // UNSIGNED-PAYLOAD
    kSigned,           // STREAMING-AWS4-HMAC-SHA256-PAYLOAD
    kSignedTrailer,    // STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER
    kUnsignedTrailer,  // STREAMING-UNSIGNED-PAYLOAD-TRAILER
};

inline bool is_streaming(PayloadMode mode) { return mode >= PayloadMode::kSigned; }
inline bool has_signed_chunks(PayloadMode mode) {
    return mode == PayloadMode::kSigned || mode == PayloadMode::kSignedTrailer;
}
inline bool has_trailer(PayloadMode mode) {
    return mode == PayloadMode::kSignedTrailer || mode == PayloadMode::kUnsignedTrailer;
}

// The request's own signature and signing key, from which the chain of chunk signatures starts.
struct ChunkSeed {
    std::string signature;
    std::string key;  // signing key
    std::string amz_date;
    Scope scope;
};

struct PayloadPlan {
    PayloadMode mode = PayloadMode::kUnsigned;
    std::string sha256_hex;               // kHash
    ChunkSeed seed;                       // signed chunks
    std::vector<std::string> trailers;    // lower-case names announced by x-amz-trailer
    std::optional<std::uint64_t> length;  // of the decoded body
    std::uint64_t min_bytes = 0;          // forms: content-length-range
    std::uint64_t max_bytes = UINT64_MAX;
};

// Parses x-amz-content-sha256. Fails with InvalidArgument for a value that S3 does not define.
S3Result<PayloadMode> parse_payload_mode(std::string_view content_sha256);

// Returns the mode, trailers and decoded length of a request whose head has been verified.
// `content_sha256` is the payload line of its canonical request. The caller fills in `seed`.
S3Result<PayloadPlan> plan_payload(const RequestHead& head, std::string_view content_sha256);

// A body has no meaning with GET, HEAD and DELETE (RFC 9110 section 9.3). Some HTTP libraries send
// one anyway, such as "{}". It is skipped.
bool ignores_body(const RequestHead& head);

}  // namespace hamster::s3
