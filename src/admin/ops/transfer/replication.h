// The admin operations on bucket replication to another S3 store (a remote, see remotes.h). On the
// sending side they add and remove rules, show the backlog, verify and repair the replica, and skip
// versions that cannot be copied. On the receiving side, accept_replicas() lets a bucket take
// replicas. A link connects a bucket here with one bucket of a remote, and exists while a rule
// names both.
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

// Selects links of a bucket. An empty field matches all.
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

// The new rule replaces one that has the same destination, the same prefix and no tag filter.
struct ReplicationRuleRequest {
    LinkChoice link{};  // without a remote bucket: the one with the same name
    std::string prefix{};
    bool markers = false;  // also replicate delete markers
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
    std::uint64_t owed = 0;  // pending versions that will not be copied now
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
// Requests a repair: every version is offered to the remote again, including those that were
// skipped.
struct MendRequest {
    using Listed = LinkReport;
    LinkChoice link{};
    // If set, only this key is repaired: it gets a new version with what is current here, or a
    // delete marker.
    std::optional<std::string> uncover{};
    Fields fields() { return {flattened(&link), {"uncover", &uncover}}; }
};
runtime::Task<Result<Nothing>> mend_replication(TransferCall* node, MendRequest request);

// Selects up to meta::kMaxSettled failed versions of each link.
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
    // Who may send replicas. The default is the user `replication`, which is created if necessary
    // and is given the permissions.
    std::optional<std::string> user{};
    bool unlocks = false;  // also accept lifted legal holds and shortened GOVERNANCE retention
    bool off = false;
    Caller caller = nullptr;
    Fields fields() {
        return {
            {"bucket", &bucket, kRequired}, {"user", &user}, {"unlocks", &unlocks}, {"off", &off}};
    }
};
struct AcceptedReplicas {
    std::string user{};  // empty: it is off
    // Set only if the user was just created. The secret cannot be read again.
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
