// The admin operations that rotate the cluster secret or the certificate authority that signs the
// nodes' certificates. The cluster secret is the key that all members share; the secrets in the
// metadata are sealed (encrypted) under it. The operations only start the rotation, which the
// cluster carries out in the background; get_rotation() shows its progress. Repeating a request
// during a rotation changes nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/operation.h"

namespace hamster::admin {

runtime::Task<Result<Nothing>> rotate_secret(ClusterCall* node, Nothing request);
runtime::Task<Result<Nothing>> rotate_ca(ClusterCall* node, Nothing request);

struct RotationProgress {
    // "secret" or "ca". Empty if no rotation is in progress and this node has dropped the old one.
    std::string what{};
    bool in_use = true;
    std::uint64_t resealed = 0;
    std::vector<std::string> waits_for{};
    Fields fields() {
        return {
            Field("what", &what, "What is being replaced. Empty: nothing.").values("|secret|ca"),
            {"in_use", &in_use, "The new one is in use."},
            {"resealed", &resealed, "Secrets in the metadata that are sealed under the new one."},
            {"waits_for", &waits_for, "What the rotation waits for."}};
    }
};
runtime::Task<Result<RotationProgress>> get_rotation(ClusterCall* node, Nothing request);

std::vector<Operation> rotation_operations();

}  // namespace hamster::admin
