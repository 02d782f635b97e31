// Reads the files that an operator names in a flag or an environment variable: keys, tokens,
// certificates and policies. All such files are read through these functions, which also accept
// pipes. They block. Error messages begin with the path.
#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"

namespace hamster::runtime::real {

// Returns the bytes unchanged. Leaves no copy of them in freed memory, because they may be secret.
Result<std::string> read_raw_file(const std::string& path, std::size_t max_bytes);

// Returns the content as normalized by base::normalize_text(). `max_bytes` applies to the
// normalized text.
Result<std::string> read_text_file(const std::string& path, std::size_t max_bytes);

}  // namespace hamster::runtime::real
