#include "admin/root_key_pairs.h"

#include <fmt/format.h>

#include <algorithm>

namespace hamster::admin {

namespace {

constexpr std::size_t kMinRootSecretChars = 8;

// Pairs printed in manuals and shipped as defaults; either half is enough to be guessed.
constexpr std::string_view kWellKnown[] = {
    "minioadmin",
    "minio123",
    "rustfsadmin",
    "admin",
    "administrator",
    "password",
    "password123",
    "changeme",
    "changeit",
    "secret",
    "secretkey",
    "accesskey",
    "access-key",
    "secret-key",
    "12345678",
    "123456789",
    "1234567890",
    "adminadmin",
    "testtest",
    "AKIAIOSFODNN7EXAMPLE",
    "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
};

bool is_well_known(std::string_view text) {
    return std::ranges::find(kWellKnown, text) != std::end(kWellKnown);
}

constexpr std::string_view kHowToSet =
    "set HAMSTER_ACCESS_KEY_ID and HAMSTER_SECRET_ACCESS_KEY to a pair of your own, for example: "
    "export HAMSTER_ACCESS_KEY_ID=hamster HAMSTER_SECRET_ACCESS_KEY=$(openssl rand -hex 20)\n"
    "For development and CI, the image hamster-dev needs no key pair";

std::unexpected<Error> weak_root(std::string_view why) {
    return fail(
        Code::kInvalid,
        fmt::format(
            "{}. Choose a secret of your own, for example what `openssl rand -hex "
            "20` prints. For tests only, -allow-weak-keys "
            "(HAMSTER_ALLOW_WEAK_KEYS=true) takes this pair, and so does the image hamster-dev",
            why));
}

}  // namespace

Result<void> check_root_credential(std::string_view access_key_id,
                                   std::string_view secret_access_key, const RootRules& rules) {
    if (access_key_id.empty() || secret_access_key.empty()) {
        return fail(
            Code::kInvalid,
            fmt::format("{} is not set, or empty: {}",
                        access_key_id.empty() ? rules.id_name : rules.secret_name, kHowToSet));
    }
    if (access_key_id.find_first_of("/ \t\r\n,=") != std::string_view::npos) {
        return fail(Code::kInvalid,
                    rules.id_name + " may not hold spaces, line ends, commas, '/' or '='");
    }
    if (rules.allows_weak) return {};
    if (secret_access_key.size() < kMinRootSecretChars) {
        return weak_root(fmt::format("{} is shorter than {} characters", rules.secret_name,
                                     kMinRootSecretChars));
    }
    if (is_well_known(secret_access_key) || access_key_id == "AKIAIOSFODNN7EXAMPLE" ||
        access_key_id == secret_access_key) {
        return weak_root(fmt::format("the key pair in {} and {} is well known or easily guessed",
                                     rules.id_name, rules.secret_name));
    }
    return {};
}

Result<void> check_root_credentials(const RootCredentials& pairs, bool allows_weak) {
    if (pairs.empty()) return check_root_credential("", "");
    const RootRules rules{.allows_weak = allows_weak};
    for (const RootCredential& pair : pairs) {
        TRY(check_root_credential(pair.access_key_id, pair.secret_access_key, rules));
        if (std::ranges::count(pairs, pair.access_key_id, &RootCredential::access_key_id) > 1) {
            return fail(Code::kInvalid, "both key pairs of root have the same access key id");
        }
    }
    return {};
}

}  // namespace hamster::admin
