// Builds the encryption context (AES-GCM associated data) for each kind of secret that is stored in
// the metadata; see seal.h. The context names the secret's row, so a ciphertext that is copied to
// another row cannot be decrypted. These strings are part of the stored format
// (docs/formats/secrets.md), and must not change.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace hamster::crypto {

inline std::string for_credential(std::string_view access_key_id, std::string_view user_id) {
    return fmt::format("credential\n{}\n{}", access_key_id, user_id);
}
// `name` is empty for the cluster's own master key; versions count from 1.
inline std::string for_master_key(std::string_view name, std::uint32_t version) {
    return fmt::format("master key {} {}", version, name);
}
inline std::string for_client_secret(std::string_view issuer, std::string_view client_id) {
    return fmt::format("client secret\n{}\n{}", issuer, client_id);
}
// A feed target is a receiver of the cluster's change records, such as a webhook.
inline std::string for_feed_target(std::string_view name) {
    return fmt::format("feed target\n{}", name);
}
inline std::string for_alert(std::string_view name) { return fmt::format("alert\n{}", name); }
// A remote is another S3 store, to which objects are replicated.
inline std::string for_remote(std::string_view name, std::string_view access_key_id) {
    return fmt::format("remote\n{}\n{}", name, access_key_id);
}
inline std::string for_backup_plan(std::string_view name) {
    return fmt::format("backup plan\n{}", name);
}
inline std::string for_backup_restore(std::string_view id) {
    return fmt::format("backup restore\n{}", id);
}
inline std::string for_ca_key(std::string_view cluster_id) {
    return fmt::format("cluster ca {}", cluster_id);
}

}  // namespace hamster::crypto
