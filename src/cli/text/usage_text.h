// Usage and quotas as people read them, and the sizes that they type. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/ops/usage.h"
#include "base/result.h"

namespace hamster::cli {

// 4096, 500GiB, 1.5T. K, M, G, T, P and KiB to PiB count by 1024; kB, MB, GB, TB and PB by 1000.
Result<std::uint64_t> parse_bytes(std::string_view text);

// `state`: as in admin::UsagePage.
std::string usage_text(std::string_view state, const std::vector<admin::UsageRow>& buckets,
                       const std::vector<admin::UsageRow>& owners);
std::string quotas_text(const std::vector<admin::QuotaInfo>& quotas);
// After a change: it also says when the quota is exceeded already.
std::string quota_text(const admin::QuotaInfo& quota);

}  // namespace hamster::cli
