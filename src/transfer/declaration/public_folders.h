// Folders of a bucket whose objects everybody may read, as a statement of its policy.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "transfer/declaration/declaration.h"

namespace hamster::transfer {

// Adds the statement to the declared policy. If the bucket does not name its PublicAccess, it gets
// one that allows public policies. A folder ends with a slash; an empty one is the whole bucket.
void declare_public_folders(DeclaredBucket* bucket, const std::vector<std::string>& folders,
                            std::uint32_t line);

}  // namespace hamster::transfer
