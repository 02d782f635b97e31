// Adds and verifies the checksum of the small state files that a node keeps, such as the label that
// identifies a disk, or the saved position of a job. Such a file begins with the XXH3 hash of the
// rest of its content, in 8 little-endian bytes. The functions work on strings, and do no I/O.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/hash.h"

namespace hamster::base {

inline constexpr std::size_t kFileChecksumBytes = 8;

inline std::string with_checksum(std::string_view content) {
    std::array<std::byte, kFileChecksumBytes> sum{};
    store_le64(sum.data(), xxh3_64(as_bytes(content)));
    return std::string(as_text(sum)).append(content);
}

// Verifies the checksum and returns the content, or nullopt if the file is damaged.
inline std::optional<std::string> verify_and_strip_checksum(std::string_view file) {
    if (file.size() < kFileChecksumBytes) return std::nullopt;
    const std::string_view content = file.substr(kFileChecksumBytes);
    if (load_le64(as_bytes(file).data()) != xxh3_64(as_bytes(content))) return std::nullopt;
    return std::string(content);
}

}  // namespace hamster::base
