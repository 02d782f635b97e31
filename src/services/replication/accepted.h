// The kinds of difference between a bucket and its replica that an operator can declare acceptable,
// with `hamster remote set NAME -accept KIND`. Replication then does not count such a difference as
// a failure. The enumerators are bit positions in the stored field Remote.accepted, so their order
// must not change.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace hamster::replication {

enum class Acceptable : std::uint8_t {
    kTags,
    // A copy that is unencrypted, or has another key.
    kEncryption,
    // A copy that is encrypted with another key.
    kKeyNames,
    // The remote bucket allows wider access.
    kAccess,
    // The remote has objects under keys that have no version here.
    kExtraObjects,
    // The remote lacks replicas that came from a third site, or has them in another state.
    kReplicas
};
inline constexpr std::array<std::string_view, 6> kAcceptableNames = {
    "tags", "encryption", "key-names", "access", "extra-objects", "replicas"};

constexpr std::uint32_t bit_of(Acceptable what) { return 1U << static_cast<unsigned>(what); }

}  // namespace hamster::replication
