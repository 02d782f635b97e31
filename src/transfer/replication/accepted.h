// The differences that an operator can accept of a remote. They are the bits of Remote.accepted, so
// their order stays. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace hamster::transfer {

enum class Acceptable : std::uint8_t {
    kTags,
    kEncryption,
    kKeyNames,
    kAccess,
    kExtraObjects,
    kReplicas
};
inline constexpr std::array<std::string_view, 6> kAcceptableNames = {
    "tags", "encryption", "key-names", "access", "extra-objects", "replicas"};

constexpr std::uint32_t bit_of(Acceptable what) { return 1U << static_cast<unsigned>(what); }

}  // namespace hamster::transfer
