// Another cluster secret or CA: what `hamster rotate-secret` and `rotate-ca` ask for.
//
//   POST /v1/rotate-secret, /v1/rotate-ca   begins it, unless it is under way
//   GET  /v1/rotation
//     -> {"what": "secret" | "ca" | "", "in_use": BOOL, "waits_for": [TEXT, ...], "resealed": N}
//
// "what" is empty when nothing is being replaced and this node has let go of the old one. "in_use":
// the new one is. "resealed": so many secrets in the metadata are sealed under it.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "cluster/cluster.h"
#include "runtime/task.h"

namespace hamster::admin {

bool is_rotation(std::string_view path);
// `cluster` and `group` outlive the tasks.
runtime::Task<Result<std::string>> begin_rotation(cluster::Cluster* cluster, std::string path);
runtime::Task<Result<std::string>> look_at_rotation(cluster::Cluster* cluster, meta::Group* group);

}  // namespace hamster::admin
