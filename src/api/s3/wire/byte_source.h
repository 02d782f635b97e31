// The interface of one layer of a request body. Each layer reads from the one below. From the
// bottom up they are: HttpBody (Content-Length or chunked); AwsChunkedSource or FormReader, if the
// request needs one; and BodyVerifier, from which the handler reads.
#pragma once

#include <cstddef>

#include "base/bytes.h"
#include "runtime/task.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

class ByteSource {
  public:
    virtual ~ByteSource() = default;
    // Reads at least one byte. Returns 0 at the end, and only if the framing of this layer was
    // complete and valid. Errors are final.
    virtual runtime::Task<S3Result<std::size_t>> read_some(base::MutableBytes out) = 0;
};

}  // namespace hamster::s3
