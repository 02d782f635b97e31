// A message under a password, as clients of MinIO's admin API write it
// (docs/formats/mc-admin-bodies.md). Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/random.h"

namespace hamster::crypto {

// How the key follows from the password.
struct BoxRecipe {
    static constexpr std::size_t kSaltBytes = 32;
    enum class Method : std::uint8_t { kArgonAes = 0, kArgonChaCha = 1, kPbkdfAes = 2 };
    std::string salt = {};
    Method method = Method::kArgonAes;
};

struct BoxKey {
    BoxRecipe recipe = {};
    Key256 key = {};
};

BoxRecipe new_box_recipe(KeySource* random);
// nullopt: it is too short for a box, or has an unknown method.
std::optional<BoxRecipe> recipe_of_box(std::string_view box);
// Takes 64 MiB and about 0.1 s: not for a loop. nullopt: there is not that much memory.
std::optional<BoxKey> derive_box_key(std::string_view password, BoxRecipe recipe);

std::string seal_box(const BoxKey& key, KeySource* random, std::string_view text);
// nullopt: it has another key, or was changed or cut.
std::optional<std::string> open_box(const BoxKey& key, std::string_view box);

}  // namespace hamster::crypto
