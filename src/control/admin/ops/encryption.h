// The admin operation behind `hamster encrypt`. It switches server-side encryption of all new
// objects in the cluster on or off. It also starts ("existing"), polls ("look") and stops the
// background work that encrypts the objects that are already stored.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/layout.h"

namespace hamster::admin {

struct EncryptionRequest {
    static constexpr std::string_view kActions[] = {"on", "off", "existing", "look", "stop"};
    std::string action{};
    Fields fields() {
        return {Field("do", &action,
                      "`on` and `off` are for new objects. `existing` also encrypts older ones; "
                      "`look` and `stop` are for that work.",
                      kRequired)
                    .one_of(kActions)};
    }
};
struct Encryption {
    bool on = false;
    std::optional<bool> running{};
    std::optional<WorkLeft> left{};
    Fields fields() {
        return {{"on", &on, "All new objects are encrypted."},
                {"running", &running,
                 "Older objects are being encrypted. Absent after `on` and `off`."},
                flattened(&left)};
    }
};
runtime::Task<Result<Encryption>> set_encryption(KeysCall* node, EncryptionRequest request);

std::vector<Operation> encryption_operations();

}  // namespace hamster::admin
