// Admin operations on the replication of buckets: the rules and links of the site that sends, and
// the consent of the site that receives.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/transfer/link_comparison.h"
#include "admin/ops/transfer/link_status.h"
#include "admin/ops/transfer/replica_consent.h"

namespace hamster::admin {

struct LinkReport;

// Links of a bucket. What is empty matches all.
struct LinkChoice {
    using Listed = LinkReport;
    std::string bucket{};
    std::string remote{};
    std::string remote_bucket{};
    Fields fields() {
        return {
            {"bucket", &bucket, kRequired}, {"remote", &remote}, {"remote_bucket", &remote_bucket}};
    }
};

// It replaces a rule that has the same destination and the same prefix, and no tags.
struct ReplicationRuleRequest {
    LinkChoice link{};  // without a remote bucket: the one with the same name
    std::string prefix{};
    bool markers = false;
    Fields fields() { return {flattened(&link), {"prefix", &prefix}, {"markers", &markers}}; }
};
struct AddedReplicationRule {
    std::string id{};
    std::string arn{};
    bool is_hamster = false;  // else the remote makes its own version ids and dates
    Fields fields() { return {{"id", &id}, {"arn", &arn}, {"is_hamster", &is_hamster}}; }
};
runtime::Task<Result<AddedReplicationRule>> add_replication(TransferCall* node,
                                                            ReplicationRuleRequest request);

struct RemovedReplication {
    std::uint64_t rules = 0;
    std::uint64_t owed = 0;  // versions that are not copied now
    Fields fields() { return {{"rules", &rules}, {"owed", &owed}}; }
};
runtime::Task<Result<RemovedReplication>> remove_replication(TransferCall* node,
                                                             LinkChoice request);

struct ReplicationQuery {
    std::string bucket{};  // empty: all
    Fields fields() { return {{"bucket", &bucket}}; }
};
struct UnreplicatedVersion {
    std::string key{};
    std::string version_id{};
    std::string why{};
    Fields fields() { return {{"key", &key}, {"version_id", &version_id}, {"why", &why}}; }
};
struct LinkReport {
    LinkStatus status{};
    std::vector<UnreplicatedVersion> failed_versions{};  // the first ones
    Fields fields() { return {flattened(&status), {"failed_versions", &failed_versions}}; }
};
struct ReplicationReport {
    std::vector<LinkReport> links{};  // the oldest first
    std::vector<ReceivingBucket> receiving{};
    Fields fields() { return {{"links", &links}, {"receiving", &receiving}}; }
};
runtime::Task<Result<ReplicationReport>> get_replication(TransferCall* node,
                                                         ReplicationQuery request);

// One page of the comparison of one link.
struct LinkComparisonRequest {
    using Listed = LinkReport;
    LinkChoice link{};
    std::string after{};                 // the `next` of the page before
    std::optional<LinkTotals> totals{};  // those of the page before
    Fields fields() { return {flattened(&link), {"after", &after, kOrNull}, {"totals", &totals}}; }
};
runtime::Task<Result<LinkComparison>> verify_replication(TransferCall* node,
                                                         LinkComparisonRequest request);
// Every version is offered to the remote again, also those that were skipped.
struct MendRequest {
    using Listed = LinkReport;
    LinkChoice link{};
    // Instead of that, this key gets a version that has what is current here, or a delete marker.
    std::optional<std::string> uncover{};
    Fields fields() { return {flattened(&link), {"uncover", &uncover}}; }
};
runtime::Task<Result<Nothing>> mend_replication(TransferCall* node, MendRequest request);

// Up to meta::kMaxSettled of each link.
struct FailedVersionsChoice {
    LinkChoice link{};
    std::optional<std::string> key{};  // without it: all that have failed
    Fields fields() { return {flattened(&link), {"key", &key}}; }
};
struct SkippedVersions {
    std::uint64_t skipped = 0;
    std::uint64_t failed = 0;  // afterwards
    Fields fields() { return {{"skipped", &skipped}, {"failed", &failed}}; }
};
runtime::Task<Result<SkippedVersions>> skip_replication(TransferCall* node,
                                                        FailedVersionsChoice request);

struct ReplicasRequest {
    std::string bucket{};
    // Without it: the user `replication`, which is made if need be, and gets the permissions.
    std::optional<std::string> user{};
    bool unlocks = false;  // lifted holds and shortened GOVERNANCE retention follow
    bool off = false;
    Caller caller = nullptr;
    Fields fields() {
        return {
            {"bucket", &bucket, kRequired}, {"user", &user}, {"unlocks", &unlocks}, {"off", &off}};
    }
};
struct AcceptedReplicas {
    std::string user{};  // empty: it is off
    // If the user was made now. The secret cannot be read again.
    std::optional<std::string> access_key_id{};
    std::optional<std::string> secret_access_key{};
    Fields fields() {
        return {{"user", &user},
                {"access_key_id", &access_key_id},
                {"secret_access_key", &secret_access_key, kSecret}};
    }
};
runtime::Task<Result<AcceptedReplicas>> accept_replicas(UsersCall* node, ReplicasRequest request);

}  // namespace hamster::admin
