// A 256-bit secret key as a value type, used for symmetric keys and for the seeds of signing keys.
// Every copy overwrites its memory with zeros when it is destroyed, and comparison takes constant
// time.
#pragma once

#include <array>
#include <cstddef>
#include <optional>

#include "base/bytes.h"
#include "crypto/wipe.h"

namespace hamster::crypto {

struct Key256 {
    static constexpr std::size_t kSize = 32;
    std::array<std::byte, kSize> raw{};

    Key256() = default;
    Key256(const Key256&) = default;
    Key256& operator=(const Key256&) = default;
    ~Key256() { wipe(raw); }

    // Exactly 32 bytes, else nullopt.
    static std::optional<Key256> from_bytes(base::Bytes bytes);
    [[nodiscard]] base::Bytes bytes() const { return raw; }
    bool operator==(const Key256& other) const;  // in constant time
};

}  // namespace hamster::crypto
