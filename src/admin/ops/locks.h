// The admin operations on S3 Object Lock:
// - the retention report of a bucket, for auditors;
// - showing and releasing the hold on a bucket. After the metadata was recovered to an older state,
//   locks may have been lost, so no version can be deleted until the operator releases the bucket;
// - accepting a forward jump of the clocks, which does not count towards retention until then;
// - resetting the dates of new objects if they are ahead of the clocks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/wire_text.h"

namespace hamster::admin {

// At `time`, the metadata was rolled back to its state as of `to`.
struct Rollback {
    std::optional<std::string> time{};
    std::optional<std::string> to{};
    std::string node{};
    std::string source{};  // backup, checkpoint or store
    bool holds = false;    // the bucket is held because of it
    std::optional<std::string> released{};
    Fields fields() {
        return {{"time", &time, kOrNull}, {"to", &to, kOrNull}, {"node", &node},
                {"source", &source},      {"holds", &holds},    {"released", &released, kOrNull}};
    }
};
struct BucketHold {
    bool held = false;
    std::vector<Rollback> rollbacks{};
    Fields fields() { return {{"held", &held}, {"rollbacks", &rollbacks}}; }
};
struct BucketRequest {
    std::string bucket{};
    Fields fields() { return {{"bucket", &bucket, kRequired}}; }
};
runtime::Task<Result<BucketHold>> get_bucket_hold(Call* node, BucketRequest request);

// A version that has or had a retention or a legal hold.
struct LockedVersion {
    std::string key{};
    std::string version_id{};
    bool latest = false;
    std::uint64_t size = 0;
    bool locked = false;  // now
    std::string mode{};   // GOVERNANCE, COMPLIANCE or empty
    std::optional<std::string> retain_until{};
    std::optional<std::string> retention_since{};
    bool legal_hold = false;
    std::optional<std::string> legal_hold_since{};
    bool dated_ahead = false;  // its retention was set at a date still in the future
    Fields fields() {
        return {{"key", &key},
                {"version_id", &version_id},
                {"latest", &latest},
                {"size", &size},
                {"locked", &locked},
                {"mode", &mode},
                {"retain_until", &retain_until, kOrNull},
                {"retention_since", &retention_since, kOrNull},
                {"legal_hold", &legal_hold},
                {"legal_hold_since", &legal_hold_since, kOrNull},
                {"dated_ahead", &dated_ahead}};
    }
};
// How one user bypassed governance mode.
struct Bypass {
    std::string user{};
    std::uint64_t times = 0;
    std::optional<std::string> first{};
    std::optional<std::string> last{};
    std::string last_key{};
    std::string last_version_id{};
    std::string last_action{};
    Fields fields() {
        return {{"user", &user},
                {"times", &times},
                {"first", &first, kOrNull},
                {"last", &last, kOrNull},
                {"last_key", &last_key},
                {"last_version_id", &last_version_id},
                {"last_action", &last_action}};
    }
};
// A position in the versions of a bucket.
struct VersionCursor {
    std::string key{};
    std::string version{};
    Fields fields() { return {{"key", &key, kRequired}, {"version", &version, kRequired}}; }
};
struct RetentionRequest {
    std::optional<VersionCursor> after{};
    std::string bucket{};
    Fields fields() { return {{"after", &after}, {"bucket", &bucket, kRequired}}; }
};
// A page may be empty and still have a next one. Only the last page has `bypasses` and `hold`.
struct RetentionPage {
    std::vector<LockedVersion> versions{};
    std::optional<std::vector<Bypass>> bypasses{};
    std::optional<BucketHold> hold{};
    // The setting max-retention, if it shortens the bucket's default retention.
    std::optional<std::string> default_cut_to{};
    std::optional<VersionCursor> next{};
    Fields fields() {
        return {{"versions", &versions, kRequired, "the node's answer names no versions"},
                {"bypasses", &bypasses},
                flattened(&hold),
                {"default_cut_to", &default_cut_to},
                {"next", &next, kOrNull}};
    }
};
runtime::Task<Result<RetentionPage>> get_retention_report(Call* node, RetentionRequest request);

struct ReleaseRequest {
    std::uint32_t rollbacks = 0;  // how many the operator was shown
    std::string bucket{};
    Fields fields() {
        return {{"rollbacks", &rollbacks, kRequired}, {"bucket", &bucket, kRequired}};
    }
};
runtime::Task<Result<Nothing>> release_bucket(Call* node, ReleaseRequest request);

struct TimeRequest {
    std::string time{};  // as the status shows it
    Fields fields() { return {{"time", &time, kRequired}}; }
};
runtime::Task<Result<Nothing>> accept_time(Call* node, TimeRequest request);

struct DatesReset {
    std::uint64_t seconds_back = 0;
    std::uint64_t seconds_ahead = 0;
    std::vector<std::string> lock_buckets{};
    Fields fields() {
        return {{"seconds_back", &seconds_back},
                {"seconds_ahead", &seconds_ahead},
                {"lock_buckets", &lock_buckets}};
    }
};
// Changes nothing if dates are not ahead. Fails with `kConflict` if the clocks do not show `time`,
// if a restore is running, or if locks have already counted beyond `time`.
runtime::Task<Result<DatesReset>> reset_dates(Call* node, TimeRequest request);

}  // namespace hamster::admin
