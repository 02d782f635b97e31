// Conditions that a node reports only as a sentence: to the leader in its health, or in a response
// of the admin API. The sender may run an older release, which sends no code, so the words here are
// part of the protocol and must stay as the producers write them. Callers use these functions and
// do not search the sentences themselves. Notes on operator mistakes are in
// alarms/cluster_alarms.cc.
#pragma once

#include <string_view>

namespace hamster::admin {

// Of proto::Health::trouble, from alarms/own_health.cc.
inline bool says_metadata_lacks_space(std::string_view trouble) {
    return trouble.starts_with("no space");
}

// Stands for the time in proto::Concerns::recovered_to if a node keeps unknown shards although it
// knows of no recovery, as after the loss of its cluster.epoch.
inline constexpr std::string_view kNoKnownRecovery = "an unknown time";

// Of proto::Health::refusal.
inline bool says_full(std::string_view refusal) { return refusal.ends_with("full"); }

// Of LayoutStatus::hindrance, from cluster/layout/layout_policy.cc.
inline bool says_too_few_failure_domains(std::string_view hindrance) {
    return hindrance.starts_with("objects need ");
}

// Of the detail of the contradictions in NodeStatus, from status.cc.
inline bool says_shard_index_damaged(std::string_view detail) {
    return detail.starts_with("the shard index is damaged");
}

// Of one of SiteStatus::reasons, from sites/readiness.cc.
inline bool says_site_needs_verify(std::string_view reason) {
    return reason.contains("hamster site verify");
}

}  // namespace hamster::admin
