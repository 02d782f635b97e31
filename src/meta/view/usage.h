// Queries about usage and quotas. They read counters, and never a version. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "meta/schema/quota.h"
#include "meta/view/view.h"

namespace hamster::meta {

// It lacks buckets while usage_progress() is at the stage BUCKETS.
Result<proto::Usage> usage_of_owner(const View& view, const UserId& owner);
struct OwnerUsage {
    UserId owner;
    proto::Usage usage;
};
// Those with a bucket or a quota, in id order.
Result<std::vector<OwnerUsage>> usage_of_owners(const View& view, std::optional<UserId> after,
                                                std::size_t limit);
// Every bucket, in id order. Not for a loop.
Result<void> visit_usage(const View& view,
                         const std::function<void(const BucketId&, const proto::Usage&)>& visit);
Result<proto::UsageProgress> usage_progress(const View& view);
// Whether CountUsage has something to do, when locks end by this time.
Result<bool> is_usage_due(const View& view, std::uint64_t lock_ms);

// Empty if there is none.
Result<proto::Quota> quota_of(const View& view, const BucketId& bucket);
Result<proto::Quota> quota_of(const View& view, const UserId& user);
Result<bool> has_any_quota(const View& view);
struct QuotaEntry {
    std::string place;  // to go on behind it
    QuotaOf of = QuotaOf::kBucket;
    std::string name;
    proto::Quota quota;
    Stock used;
};
// Those of buckets, then those of users. `after`: a `place`, or empty.
Result<std::vector<QuotaEntry>> list_quotas(const View& view, std::string_view after,
                                            std::size_t limit);

Result<std::string> name_of_bucket(const View& view, const BucketId& bucket);
// A user's name, or "root".
Result<std::string> name_of_owner(const View& view, const UserId& owner);

}  // namespace hamster::meta
