// The response header by which an import recognizes that its source is its own cluster, whatever
// address or proxy leads there. ListBuckets and GetBucketVersioning send it. Any thread.
#pragma once

#include <string>

#include "base/result.h"
#include "meta/view/view.h"

namespace hamster::s3::ops {

inline constexpr const char* kStoreIdentityHeader = "x-hamster-store";

// The same on all nodes of a cluster. A cluster that was recovered from another one's metadata has
// another identity, so it can import from that one.
Result<std::string> store_identity(const meta::View& view);

}  // namespace hamster::s3::ops
