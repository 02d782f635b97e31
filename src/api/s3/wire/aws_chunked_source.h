// The layer of a request body (byte_source.h) that removes the aws-chunked framing of S3's
// streaming uploads. It returns only the payload, and fails on a malformed chunk or a wrong chunk
// signature. The source below it must outlive it.
#pragma once

#include <string>

#include "s3/wire/aws_chunks.h"
#include "s3/wire/byte_source.h"

namespace hamster::s3 {

class AwsChunkedSource final : public ByteSource {
  public:
    AwsChunkedSource(ByteSource* below, const PayloadPlan& plan) : below_(below), chunks_(plan) {}
    runtime::Task<S3Result<std::size_t>> read_some(base::MutableBytes out) override;
    // For the trailers, after read_some() has returned 0.
    [[nodiscard]] const AwsChunks& chunks() const { return chunks_; }

  private:
    runtime::Task<S3Result<>> next_chunk();

    ByteSource* below_;
    AwsChunks chunks_;
    std::string buffer_;  // read ahead, for framing
    std::size_t begin_ = 0;
    std::size_t end_ = 0;
};

}  // namespace hamster::s3
