// Parses the numeric query parameters and headers of S3 operations, such as max-keys and
// partNumber. A bad value gives an InvalidArgument error that names the argument, in the form that
// AWS uses. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// Returns InvalidArgument with the details ArgumentName and ArgumentValue, as AWS does.
[[gnu::cold]] std::unexpected<S3Error> invalid_argument(std::string_view name,
                                                        std::string_view value,
                                                        std::string message = {});

// Parses a page size such as max-keys. Returns `cap` if it is absent, empty or larger than `cap`.
// What is not an integer in 0..2^31-1 is rejected.
S3Result<std::uint32_t> count_argument(std::string_view name, std::optional<std::string_view> value,
                                       std::uint32_t cap);
// Parses part-number-marker. Returns 0 if it is absent or empty.
S3Result<std::uint32_t> marker_argument(std::string_view name,
                                        std::optional<std::string_view> value);
// Parses a part number, which must be in 1..10000.
S3Result<std::uint32_t> part_number_argument(std::string_view value);

// The parameter, or "" when absent.
std::string_view param_or_empty(const RequestHead& head, std::string_view name);

}  // namespace hamster::s3::ops
