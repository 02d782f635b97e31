#include "admin/ops/transfer/replica_consent.h"

#include <cstddef>
#include <utility>

#include "meta/view/site.h"
#include "meta/view/usage.h"
#include "meta/view/view.h"

namespace hamster::admin {

Result<ReplicaConsent> replica_consent_of(const meta::View& view, const proto::Bucket& bucket) {
    const auto id = base::BucketId::from_bytes(bucket.bucket_id());
    if (!id) return fail(Code::kCorrupt, "a bucket row holds a malformed id");
    TRY_ASSIGN(const auto setting, view.setting(*id, proto::BucketSetting::kReplicas));
    if (!setting) return ReplicaConsent{};
    const auto user = base::UserId::from_bytes(setting->replicas().user_id());
    if (!user) return ReplicaConsent{};
    // The setting outlives a pairing, but the user of an ended pairing can write nothing.
    TRY_ASSIGN(const proto::Site site, meta::site_of(view));
    if (meta::former_pairing(site, user->view()) != nullptr) return ReplicaConsent{};
    TRY_ASSIGN(std::string name, meta::name_of_owner(view, *user));
    return ReplicaConsent{.user = std::move(name),
                          .unlocks = setting->replicas().follows_unlocks()};
}

Result<std::vector<ReceivingBucket>> receiving_buckets(const meta::View& view,
                                                       const std::string& only) {
    constexpr std::size_t kPage = 1000;
    std::vector<ReceivingBucket> receiving;
    for (std::string after;;) {
        TRY_ASSIGN(const auto page, view.buckets(std::nullopt, only, after, kPage));
        for (const proto::Bucket& bucket : page) {
            if (!only.empty() && bucket.name() != only) return receiving;
            TRY_ASSIGN(ReplicaConsent consent, replica_consent_of(view, bucket));
            if (!consent.user.empty()) receiving.push_back({bucket.name(), std::move(consent)});
        }
        if (page.size() < kPage) return receiving;
        after = page.back().name();
    }
}

}  // namespace hamster::admin
