#include "s3/ops/store_identity.h"

#include <fmt/format.h>

#include "s3/auth/sigv4.h"

namespace hamster::s3::ops {

Result<std::string> store_identity(const meta::View& view) {
    TRY_ASSIGN(const auto cluster, view.cluster());
    TRY_ASSIGN(const auto recoveries, view.recoveries());
    const std::uint64_t last = recoveries.all().empty() ? 0 : recoveries.all().rbegin()->id();
    return sha256_hex(fmt::format("store {} {}", cluster.cluster_id(), last)).substr(0, 32);
}

}  // namespace hamster::s3::ops
