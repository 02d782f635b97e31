// The interface through which an S3 handler reads the body of a request, already decoded from
// aws-chunked. A read reports the end (0 bytes) only after the length, the chunk signatures,
// x-amz-content-sha256, Content-MD5 and x-amz-checksum-* (header or trailer) have all been
// verified. So a handler must read to the end before it commits anything.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "objects/service.h"
#include "proto/records.pb.h"
#include "s3/wire/error.h"
#include "s3/wire/request_throttle.h"

namespace hamster::s3 {

class RequestBody : public objects::BodySource {
  public:
    // Decoded length, when announced (Content-Length or x-amz-decoded-content-length).
    [[nodiscard]] virtual std::optional<std::uint64_t> length() const = 0;
    // Returns the checksum algorithm that the client announced, by an x-amz-checksum-<algo> header
    // or trailer or by x-amz-sdk-checksum-algorithm; CHECKSUM_NONE if it announced none.
    [[nodiscard]] virtual proto::ChecksumAlgorithm announced() const = 0;
    // Requests a checksum with this algorithm too, such as the one that a multipart upload was
    // created with. Call it before the first read.
    virtual void want_checksum(proto::ChecksumAlgorithm algorithm) = 0;
    // Requests the MD5, for the ETag. Call it before the first read. Otherwise the MD5 is computed
    // only to verify Content-MD5.
    virtual void want_md5() = 0;

    // These two are valid after read() has returned 0.
    [[nodiscard]] virtual std::string md5() const = 0;  // 16 bytes
    // The checksum of want_checksum(), or the announced one; nullopt when neither.
    [[nodiscard]] virtual std::optional<proto::Checksum> checksum() const = 0;

    // Returns the S3 error for a failed read(). It is nullopt if no read has failed, or if the
    // failure was not the client's (use from_error() then).
    [[nodiscard]] virtual const std::optional<S3Error>& failure() const = 0;

    // Returns the request's throttle, for handlers that transfer bytes other than the body's. Null:
    // the request has no limits.
    [[nodiscard]] virtual RequestThrottle* throttle() const = 0;
};

// Reads the whole body into memory and verifies it, for XML documents. Fails with MalformedXML if
// it has more than `limit` bytes.
runtime::Task<S3Result<std::string>> read_all(RequestBody* body, std::size_t limit);

}  // namespace hamster::s3
