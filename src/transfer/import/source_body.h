// The body of an answer of the source, within the rate of the import. The loop of the context.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "objects/service.h"
#include "transfer/import/fetch.h"

namespace hamster::transfer {

class ImportedBody final : public objects::BodySource {
  public:
    // `run` outlives it. It is an error if the body has another size.
    ImportedBody(ImportRun* run, http::Response response, std::uint64_t size)
        : run_(run), response_(std::move(response)), left_(size) {}

    runtime::Task<Result<std::size_t>> read(base::MutableBytes out) override;
    // Whose fault it is that the intake has not taken this body.
    [[nodiscard]] FetchFault fault_for(s3::S3Error error) const;

  private:
    runtime::Task<Result<void>> receive();

    ImportRun* run_;
    http::Response response_;
    std::uint64_t left_;  // that has not been received
    base::Bytes piece_;
    bool is_at_end_ = false;
    std::optional<Error> error_;
};

}  // namespace hamster::transfer
