// Admin operations that replace the cluster secret or the cluster's CA. The cluster does the work
// by itself; asking again while it is under way changes nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/operation.h"

namespace hamster::admin {

runtime::Task<Result<Nothing>> rotate_secret(ClusterCall* node, Nothing request);
runtime::Task<Result<Nothing>> rotate_ca(ClusterCall* node, Nothing request);

struct RotationProgress {
    // "secret" or "ca". Empty: nothing is being replaced, and this node has let go of the old one.
    std::string what{};
    bool in_use = true;          // the new one is
    std::uint64_t resealed = 0;  // secrets in the metadata that are sealed under the new one
    std::vector<std::string> waits_for{};
    Fields fields() {
        return {{"what", &what},
                {"in_use", &in_use},
                {"resealed", &resealed},
                {"waits_for", &waits_for}};
    }
};
runtime::Task<Result<RotationProgress>> get_rotation(ClusterCall* node, Nothing request);

}  // namespace hamster::admin
