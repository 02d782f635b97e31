#include "objects/pins.h"

#include <algorithm>

namespace hamster::objects {

std::optional<base::NodeId> AwayTable::next_holder(std::optional<base::NodeId> after) const {
    base::BlobId last;
    last.raw.fill(std::byte{0xFF});
    const std::lock_guard lock(mutex_);
    const auto found = after ? readers_.upper_bound({*after, last}) : readers_.begin();
    if (found == readers_.end()) return std::nullopt;
    return found->first.holder;
}

std::vector<base::BlobId> AwayTable::blobs_of(base::NodeId holder,
                                              std::optional<base::BlobId> after,
                                              std::size_t limit) const {
    std::vector<base::BlobId> blobs;
    const std::lock_guard lock(mutex_);
    auto at = after ? readers_.upper_bound({holder, *after})
                    : readers_.lower_bound({holder, base::BlobId{}});
    for (; at != readers_.end() && blobs.size() < limit; ++at) {
        if (at->first.holder != holder) break;
        blobs.push_back(at->first.blob);
    }
    return blobs;
}

KeptTable::KeptTable(runtime::Time now, runtime::Micros lease, bool after_start) : lease_(lease) {
    if (after_start) generations_.push_back({.ends_at = now + lease_, .all = true});
}

std::vector<KeptTable::Generation> KeptTable::expire(runtime::Time now) {
    std::vector<Generation> expired;
    while (!generations_.empty() && generations_.front().ends_at <= now) {
        blobs_ -= generations_.front().blobs.size();
        expired.push_back(std::move(generations_.front()));
        generations_.pop_front();
    }
    return expired;
}

void KeptTable::keep(const std::vector<base::BlobId>& blobs, runtime::Time now) {
    std::vector<Generation> expired;
    const std::lock_guard lock(mutex_);
    expired = expire(now);
    if (generations_.empty() || generations_.back().ends_at <= now + lease_) {
        generations_.push_back({.ends_at = now + lease_ + lease_ / kStepsOfLease});
    }
    Generation& young = generations_.back();
    for (const base::BlobId& blob : blobs) {
        if (young.blobs.contains(blob)) continue;
        for (Generation& generation : generations_) blobs_ -= generation.blobs.erase(blob);
        if (blobs_ == kMaxBlobs) {
            young.all = true;
            return;
        }
        young.blobs.insert(blob);
        ++blobs_;
    }
}

bool KeptTable::is_kept(const base::BlobId& blob, runtime::Time now) {
    std::vector<Generation> expired;
    const std::lock_guard lock(mutex_);
    expired = expire(now);
    return std::ranges::any_of(generations_, [&blob](const Generation& generation) {
        return generation.all || generation.blobs.contains(blob);
    });
}

}  // namespace hamster::objects
