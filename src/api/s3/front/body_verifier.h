// The implementation of RequestBody. It computes digests while the handler reads, and reports the
// end of the body only if the length and the digests match what the client announced in headers and
// trailers. The slow digests of a large body are computed on the thread pool (digest_lane.h). The
// Session creates one verifier per request, on its I/O loop.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/digest.h"
#include "objects/fixed_length.h"
#include "runtime/world.h"
#include "s3/auth/payload.h"
#include "s3/front/body.h"
#include "s3/front/digest_lane.h"
#include "s3/front/request.h"
#include "s3/wire/aws_chunked_source.h"
#include "s3/wire/byte_source.h"

namespace hamster::s3 {

// What a request announces about its body.
struct BodyExpectations {
    std::optional<std::uint64_t> length;
    std::uint64_t min_bytes = 0;  // forms: content-length-range
    std::uint64_t max_bytes = UINT64_MAX;
    // A replica from another Hamster: a message precedes the data, and a part may be sent twice.
    bool is_replica = false;
    std::string content_md5;  // 16 bytes, or empty
    std::string sha256_hex;   // 64 digits, or empty
    proto::ChecksumAlgorithm algorithm = proto::CHECKSUM_NONE;
    std::string checksum;  // raw; empty: comes in the trailer, or is only computed
    bool in_trailer = false;
};

// Fails with InvalidDigest or InvalidRequest. The checksum headers of CompleteMultipartUpload
// describe the whole object, not the body, and are left to that operation.
S3Result<BodyExpectations> expectations_of(const RequestHead& head, const Operation& operation,
                                           const PayloadPlan& plan);

class BodyVerifier final : public RequestBody, public objects::FixedLength {
  public:
    // `source`, `chunked` and `batchers` must outlive the verifier. `chunked` is null, or the same
    // object as `source`; it provides the trailers. If `batchers` is null, all digests are computed
    // on the I/O loop.
    BodyVerifier(runtime::World* world, const DigestBatchers* batchers, ByteSource* source,
                 const AwsChunkedSource* chunked, BodyExpectations expected);

    runtime::Task<Result<std::size_t>> read(base::MutableBytes out) override;
    [[nodiscard]] std::optional<std::uint64_t> length() const override { return expected_.length; }
    [[nodiscard]] proto::ChecksumAlgorithm announced() const override {
        return expected_.algorithm;
    }
    void want_checksum(proto::ChecksumAlgorithm algorithm) override;
    void want_md5() override;
    [[nodiscard]] bool is_fixed_to(std::uint64_t bytes) const override {
        return expected_.length == bytes;
    }
    [[nodiscard]] std::string md5() const override { return md5_; }
    [[nodiscard]] std::optional<proto::Checksum> checksum() const override;
    [[nodiscard]] const std::optional<S3Error>& failure() const override { return failure_; }
    [[nodiscard]] RequestThrottle* throttle() const override { return throttle_; }

    void set_throttle(RequestThrottle* throttle) { throttle_ = throttle; }
    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

  private:
    std::unexpected<Error> fail_with(S3Error error);
    void want(crypto::DigestKind kind);
    void start();
    void move_slow_digests_to_pool();
    runtime::Task<S3Result<std::size_t>> fill(base::MutableBytes out);
    runtime::Task<S3Result<>> verify();
    S3Result<> check_checksum() const;
    [[nodiscard]] const std::string& value_of(crypto::DigestKind kind) const;

    runtime::World* world_;
    const DigestBatchers* batchers_;
    ByteSource* source_;
    const AwsChunkedSource* chunked_;
    BodyExpectations expected_;
    RequestThrottle* throttle_ = nullptr;
    proto::ChecksumAlgorithm wanted_ = proto::CHECKSUM_NONE;
    bool wants_md5_ = false;
    // A DigestLane hashes on the thread pool. `lane_` computes the MD5 of a large body, and perhaps
    // its SHA-256, in SIMD batches. `single_lanes_` compute its other slow digests, one each.
    // `digests_` are computed on the I/O loop, each kind once.
    std::optional<DigestLane> lane_;
    std::list<DigestLane> single_lanes_;
    std::vector<crypto::Digest> digests_;
    std::vector<std::pair<crypto::DigestKind, std::string>> values_;  // the results, after the end
    std::string md5_;
    std::uint64_t bytes_ = 0;
    bool started_ = false;
    bool source_ended_ = false;
    bool verified_ = false;
    std::optional<S3Error> failure_;
};

}  // namespace hamster::s3
