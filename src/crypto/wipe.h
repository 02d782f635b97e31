// Takes keys out of memory.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>

namespace hamster::crypto {

// Writes zeros, also where the compiler sees that nobody reads them.
inline void wipe(std::span<std::byte> bytes) {
    std::ranges::fill(bytes, std::byte{0});
    asm volatile("" : : "r"(bytes.data()) : "memory");
}
inline void wipe(std::span<char> text) { wipe(std::as_writable_bytes(text)); }

}  // namespace hamster::crypto
