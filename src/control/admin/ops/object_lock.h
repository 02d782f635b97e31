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
    std::string source{};
    bool holds = false;
    std::optional<std::string> released{};
    Fields fields() {
        return {{"time", &time, "When the metadata went back.", kOrNull},
                {"to", &to, "The time that it went back to.", kOrNull},
                {"node", &node, "The node on which that was done."},
                Field("source", &source, "Where the older metadata came from.")
                    .values("backup|checkpoint|store"),
                {"holds", &holds, "The bucket is held because of it."},
                {"released", &released, "When the bucket was released.", kOrNull}};
    }
};
struct BucketHold {
    bool held = false;
    std::vector<Rollback> rollbacks{};
    Fields fields() {
        return {{"held", &held, "No version can be deleted, because the metadata went back."},
                {"rollbacks", &rollbacks, "The times that the metadata went back."}};
    }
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
    bool locked = false;
    std::string mode{};
    std::optional<std::string> retain_until{};
    std::optional<std::string> retention_since{};
    bool legal_hold = false;
    std::optional<std::string> legal_hold_since{};
    bool dated_ahead = false;
    Fields fields() {
        return {{"key", &key, "The key of the object."},
                {"version_id", &version_id},
                {"latest", &latest, "It is the current version of its key."},
                {"size", &size, "The size of the version in bytes."},
                {"locked", &locked, "It is locked now."},
                Field("mode", &mode, "The mode of its retention. Empty: it has none.")
                    .values("|GOVERNANCE|COMPLIANCE"),
                {"retain_until", &retain_until, "When its retention ends.", kOrNull},
                {"retention_since", &retention_since, "When its retention was set.", kOrNull},
                {"legal_hold", &legal_hold, "It has a legal hold."},
                {"legal_hold_since", &legal_hold_since, "When its legal hold was set.", kOrNull},
                {"dated_ahead", &dated_ahead,
                 "Its retention was set at a date that has not come yet, so a clock was wrong."}};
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
        return {{"user", &user, "Who has bypassed governance mode."},
                {"times", &times, "How often."},
                {"first", &first, "When it first happened.", kOrNull},
                {"last", &last, "When it last happened.", kOrNull},
                {"last_key", &last_key, "The key of the last such request."},
                {"last_version_id", &last_version_id, "The version of the last such request."},
                Field("last_action", &last_action, "What that request did.")
                    .values("deleted the version|changed the retention")};
    }
};
// A position in the versions of a bucket.
struct VersionCursor {
    std::string key{};
    std::string version{};
    Fields fields() {
        return {
            {"key", &key, "The key at which the page ended. Send it back unchanged.", kRequired},
            {"version", &version, "The version at which the page ended. Send it back unchanged.",
             kRequired}};
    }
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
    std::optional<std::string> default_cut_to{};
    std::optional<VersionCursor> next{};
    Fields fields() {
        return {
            {"versions", &versions, "Versions that have or had a retention or a legal hold.",
             kRequired, "the node's answer names no versions"},
            {"bypasses", &bypasses, "Who has bypassed governance mode. Only on the last page."},
            flattened(&hold),
            {"default_cut_to", &default_cut_to,
             "The `max-retention`, if it cuts the default of the bucket. Only on the last page."},
            {"next", &next, kOrNull}};
    }
};
runtime::Task<Result<RetentionPage>> get_retention_report(Call* node, RetentionRequest request);

struct ReleaseRequest {
    std::uint32_t rollbacks = 0;
    std::string bucket{};
    Fields fields() {
        return {{"rollbacks", &rollbacks, "How many rollbacks GetBucketHold has shown to you.",
                 kRequired},
                {"bucket", &bucket, kRequired}};
    }
};
runtime::Task<Result<Nothing>> release_bucket(Call* node, ReleaseRequest request);

struct TimeRequest {
    std::string time{};
    Fields fields() {
        return {{"time", &time, "The time to accept, as the status shows it.", kRequired}};
    }
};
runtime::Task<Result<Nothing>> accept_time(Call* node, TimeRequest request);

struct DatesReset {
    std::uint64_t seconds_back = 0;
    std::uint64_t seconds_ahead = 0;
    std::vector<std::string> lock_buckets{};
    Fields fields() {
        return {
            {"seconds_back", &seconds_back, "How far dates were set back."},
            {"seconds_ahead", &seconds_ahead, "How far they are still ahead of the clocks."},
            {"lock_buckets", &lock_buckets,
             "The buckets with object lock. Their retention reports mark what is dated ahead."}};
    }
};
// Changes nothing if dates are not ahead. Fails with `kConflict` if the clocks do not show `time`,
// if a restore is running, or if locks have already counted beyond `time`.
runtime::Task<Result<DatesReset>> reset_dates(Call* node, TimeRequest request);

std::vector<Operation> locks_operations();

}  // namespace hamster::admin
