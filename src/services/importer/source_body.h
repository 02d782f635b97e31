// Adapts the body of an HTTP response from the source of an import to an objects::BodySource, so
// that it is stored while it is downloaded. It applies the import's rate limit, and fails if the
// body's size or an expected digest is wrong. Use it on the event loop of the transfer::Context.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/digest.h"
#include "importer/fetch.h"
#include "objects/service.h"

namespace hamster::importer {

class ImportedBody final : public objects::BodySource {
  public:
    // `run` outlives it. It is an error if the body has another size.
    ImportedBody(ImportRun* run, http::Response response, std::uint64_t size)
        : run_(run), response_(std::move(response)), left_(size) {}

    // Call expect() and find_md5() before the first read. With expect(), it is an error if the body
    // has another digest.
    void expect(crypto::DigestKind kind, std::string value);
    // `md5` outlives it, and is set at the end of the body.
    void find_md5(std::string* md5);

    runtime::Task<Result<std::size_t>> read(base::MutableBytes out) override;
    // After storing this body has failed with `error`, tells whether the source or this cluster is
    // at fault.
    [[nodiscard]] FetchFault fault_for(s3::S3Error error) const;

  private:
    struct Hashing {
        crypto::Digest digest;
        std::string expected = {};
        std::string* found = nullptr;  // if set, it receives the digest, and `expected` is unused
    };

    Result<void> finish_digests();
    runtime::Task<Result<void>> receive();

    ImportRun* run_;
    http::Response response_;
    std::uint64_t left_;  // bytes that have not been received
    base::Bytes piece_;
    bool is_at_end_ = false;
    std::optional<Error> error_;
    std::vector<Hashing> hashings_;
};

}  // namespace hamster::importer
