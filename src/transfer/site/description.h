// The settings and identities of a cluster as plain values, without anything that only this
// cluster could use. It holds secrets in the clear. Format: docs/formats/description.md.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/secret_ring.h"
#include "meta/view/view.h"
#include "proto/description.pb.h"

namespace hamster::transfer {

inline constexpr std::uint64_t kLastDateMs = 253'402'300'799'999;  // of the year 9999

struct Description {
    proto::DescribedCluster cluster;
    std::map<std::string, proto::DescribedMasterKey> master_keys;  // by name
    std::map<std::string, proto::Described> entities;              // by id
    std::map<std::string, proto::Described> keys;                  // by access key id
    std::map<std::string, proto::DescribedBucket> buckets;         // by name
    std::map<std::string, std::string> bucket_ids;  // in this cluster; no item has them

    void add(proto::Described item);
    [[nodiscard]] std::vector<proto::Described> items() const;
};

// It reads all of them: not for a loop.
Result<Description> description_of(const meta::View& view, const crypto::SecretRing& secrets);
// The same without the buckets.
Result<Description> identities_of(const meta::View& view, const crypto::SecretRing& secrets);
// Adds all buckets, without their settings and quotas.
Result<void> add_bucket_heads(const meta::View& view, Description* out);
Result<proto::DescribedBucket> described_bucket(const meta::View& view,
                                                const proto::Bucket& bucket);

// As "bucket/photos"; of an entity with its id. Empty: this release does not know its kind.
std::string item_name(const proto::Described& item);
inline constexpr std::string_view kClusterItem = "cluster";
inline std::string website_item_name(const std::string& bucket) { return "website/" + bucket; }
inline std::string bucket_item_name(const std::string& bucket) { return "bucket/" + bucket; }
inline const proto::Entity& entity_in(const proto::Described& item) {
    return item.entity().entity();
}
// No two entities of a cluster have the same.
std::string unique_name(const proto::Entity& entity);
// For one that must give its name to another.
std::string spare_name(const proto::Entity& entity);

using SettingKind = proto::BucketSetting::SettingCase;
std::vector<SettingKind> setting_kinds();
// It names webhooks, remotes or senders, which no description has.
inline bool names_others(SettingKind kind) {
    return kind == proto::BucketSetting::kNotifications ||
           kind == proto::BucketSetting::kReplication || kind == proto::BucketSetting::kReplicas;
}
// In both, an empty setting stands for none.
const proto::BucketSetting& setting_in(const proto::DescribedBucket& bucket, SettingKind kind);
void set_setting(proto::DescribedBucket* bucket, SettingKind kind, proto::BucketSetting setting);
inline bool is_set(const proto::BucketSetting& setting) {
    return setting.setting_case() != proto::BucketSetting::SETTING_NOT_SET;
}

inline bool are_alike(const google::protobuf::MessageLite& a,
                      const google::protobuf::MessageLite& b) {
    return a.SerializeAsString() == b.SerializeAsString();
}
// Null: there is none.
template <class Value>
const Value* found_in(const std::map<std::string, Value>& all, const std::string& name) {
    const auto found = all.find(name);
    return found == all.end() ? nullptr : &found->second;
}

}  // namespace hamster::transfer
