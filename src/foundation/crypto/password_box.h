// Password-based authenticated encryption, in the format in which clients of MinIO's admin API,
// such as `mc admin`, encrypt request and response bodies (docs/formats/mc-admin-bodies.md). A
// "box" is one such encrypted message. Deriving the key from the password is slow on purpose, and
// is therefore a separate step. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/random.h"

namespace hamster::crypto {

// The salt and the algorithms with which a key is derived from the password, and used.
struct BoxKdfParams {
    static constexpr std::size_t kSaltBytes = 32;
    enum class Method : std::uint8_t { kArgonAes = 0, kArgonChaCha = 1, kPbkdfAes = 2 };
    std::string salt = {};
    Method method = Method::kArgonAes;
};

struct BoxKey {
    BoxKdfParams recipe = {};
    Key256 key = {};
};

BoxKdfParams new_box_kdf_params(KeySource* random);
// Reads the parameters from a message. Returns nullopt if it is too short, or names an unknown
// method.
std::optional<BoxKdfParams> kdf_params_of_box(std::string_view box);
// Takes 64 MiB and about 0.1 s, so do not call it on an event loop. Returns nullopt if that much
// memory is not available.
std::optional<BoxKey> derive_box_key(std::string_view password, BoxKdfParams recipe);

std::string seal_box(const BoxKey& key, KeySource* random, std::string_view text);
// Returns nullopt if the message was encrypted with another key, modified or truncated.
std::optional<std::string> open_box(const BoxKey& key, std::string_view box);

}  // namespace hamster::crypto
