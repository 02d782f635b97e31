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

// InvalidArgument with ArgumentName and ArgumentValue, as AWS details it.
[[gnu::cold]] std::unexpected<S3Error> invalid_argument(std::string_view name,
                                                        std::string_view value,
                                                        std::string message = {});

// max-keys and its like: absent or empty gives `cap`; larger than `cap` is cut to it. What is not
// an integer in 0..2^31-1 is refused.
S3Result<std::uint32_t> count_argument(std::string_view name, std::optional<std::string_view> value,
                                       std::uint32_t cap);
// part-number-marker: absent or empty gives 0.
S3Result<std::uint32_t> marker_argument(std::string_view name,
                                        std::optional<std::string_view> value);
// 1..10000; refused otherwise.
S3Result<std::uint32_t> part_number_argument(std::string_view value);

// The parameter, or "" when absent.
std::string_view param_or_empty(const RequestHead& head, std::string_view name);

}  // namespace hamster::s3::ops
