// Supports MINIO_DEFAULT_BUCKETS, the variable with which Bitnami's MinIO image creates buckets at
// start, optionally with anonymous access. It turns the list into a declaration that the node
// applies when it starts (node/declared.h). As in that image, an existing bucket is left unchanged.
#pragma once

#include <string>

#include "node/declared.h"

namespace hamster::cli::minio {

// `list` is like "a:public,b". The word after a colon is a policy name of `mc anonymous set`.
// Returns kInvalid for a wrong name or word.
Result<node::Declared> default_buckets(const std::string& list);

}  // namespace hamster::cli::minio
