// Erases keys and other secrets from memory once they are no longer needed. Use it in place of
// memset(), which the compiler may remove if the memory is not read again.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>

namespace hamster::crypto {

// Writes zeros, in a way that the compiler cannot optimize away.
inline void wipe(std::span<std::byte> bytes) {
    std::ranges::fill(bytes, std::byte{0});
    asm volatile("" : : "r"(bytes.data()) : "memory");
}
inline void wipe(std::span<char> text) { wipe(std::as_writable_bytes(text)); }

}  // namespace hamster::crypto
