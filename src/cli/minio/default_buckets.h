// MINIO_DEFAULT_BUCKETS, of Bitnami's image. As there, a bucket that exists is left as it is.
#pragma once

#include <string>

#include "node/declared.h"

namespace hamster::cli::minio {

// `list`: "a:public,b". Behind a colon stands a word of `mc anonymous set`. kInvalid.
Result<node::Declared> default_buckets(const std::string& list);

}  // namespace hamster::cli::minio
