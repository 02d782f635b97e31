// Reads the multipart/form-data body (RFC 7578) of a browser's POST upload: first the fields, into
// bounded memory, and then the file as a stream. The fields come first because they hold the
// signature. A few more fields after the file are ignored.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "s3/wire/byte_source.h"
#include "s3/wire/form_fields.h"

namespace hamster::s3 {

inline constexpr std::size_t kMaxFormFields = 100;

// The boundary of a content-type; empty when there is none or it is malformed.
std::string boundary_of(std::string_view content_type);

class FormReader final : public ByteSource {
  public:
    FormReader(ByteSource* below, std::string boundary);

    // Reads up to the first byte of the file. Fails with MalformedPOSTRequest or InvalidArgument if
    // the form is malformed.
    runtime::Task<S3Result<>> read_fields();
    [[nodiscard]] const FormFields& fields() const { return fields_; }
    [[nodiscard]] const std::string& file_name() const { return file_name_; }
    // Reads the file. Returns 0 only after the closing boundary.
    runtime::Task<S3Result<std::size_t>> read_some(base::MutableBytes out) override;

  private:
    struct PartHeader {
        std::string name;
        std::string file_name;
    };
    // Reads more input into `buffer_`. The end of the input is an error.
    runtime::Task<S3Result<>> more();
    runtime::Task<S3Result<std::string>> read_until(std::string mark);
    // Whether the boundary that was just read is the closing one.
    runtime::Task<S3Result<bool>> is_at_end();
    runtime::Task<S3Result<>> read_closing();
    // Returns how many bytes at the start of `held` certainly belong to the file.
    [[nodiscard]] std::size_t find_end(std::string_view held) const;
    static S3Result<PartHeader> parse_part_header(std::string_view text);

    ByteSource* below_;
    std::string delimiter_;  // CRLF "--" boundary
    std::string buffer_;     // received, not used; begins at begin_
    std::size_t begin_ = 0;
    std::size_t used_ = 0;  // bytes before the file, then after it
    bool at_file_ = false;
    bool ended_ = false;
    FormFields fields_;
    std::string file_name_;
};

}  // namespace hamster::s3
