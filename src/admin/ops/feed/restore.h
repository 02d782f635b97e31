// The admin operations for the point-in-time restore of a versioned bucket: preview what would
// change, begin, poll and stop. A restore brings each key back to its state at a past time by
// adding a new version or a delete marker, so it can itself be undone. The Raft leader does the
// work in the background (feed/restore/). A bucket has one restore at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/wire_text.h"
#include "admin/wording/sentence.h"

namespace hamster::meta {
class View;
}

namespace hamster::admin {

// Counts keys by their outcome. Those in the last three counts cannot be restored, and are left as
// they are.
struct RestoreCounts {
    std::uint64_t restored = 0;        // get their old version back, as a new one
    std::uint64_t restored_bytes = 0;  // of these versions; they count as usage, but take no space
    std::uint64_t deleted = 0;         // did not exist then, and get a delete marker
    std::uint64_t unchanged = 0;       // are already as they were
    std::uint64_t removed = 0;         // their version of that time was permanently deleted
    std::uint64_t lost = 0;            // their version of that time cannot be read any more
    std::uint64_t written = 0;         // changed after the restore began; 0 in a preview
    Fields fields() {
        return {{"restored", &restored}, {"restored_bytes", &restored_bytes},
                {"deleted", &deleted},   {"unchanged", &unchanged},
                {"removed", &removed},   {"lost", &lost},
                {"written", &written}};
    }
    [[nodiscard]] std::uint64_t changed() const { return restored + deleted; }
    [[nodiscard]] std::uint64_t left_out() const { return removed + lost + written; }
    [[nodiscard]] std::uint64_t keys() const { return changed() + unchanged + left_out(); }
};

// A key that differs from its state at the target time.
struct RestoreKey {
    std::string key{};
    std::string outcome{};  // restored, deleted, removed, lost or written: as in RestoreCounts
    // The rest is set only in a preview. These three describe the version of that time, if there
    // was one.
    std::optional<std::string> version_id{};
    std::optional<std::string> modified{};
    std::optional<std::uint64_t> size{};
    // If it was removed: when, and by which user or lifecycle rule, as far as that is known.
    std::optional<std::string> removed_at{};
    std::optional<std::string> removed_by_user{};
    std::optional<std::string> removed_by_rule{};
    Fields fields() {
        return {{"key", &key},
                {"outcome", &outcome},
                {"version_id", &version_id},
                {"modified", &modified},
                {"size", &size},
                {"removed_at", &removed_at},
                {"removed_by_user", &removed_by_user},
                {"removed_by_rule", &removed_by_rule}};
    }
};

struct RestoreReport {
    Sentence headline{};  // without a full stop; empty for a preview
    std::vector<Sentence> warnings{};
    std::vector<Sentence> notes{};
    Fields fields() {
        return {{"headline", &headline}, {"warnings", &warnings}, {"notes", &notes}};
    }
};

// One page; the counts of all pages add up. A page may be empty and still have a next one.
struct RestorePreview {
    std::string to{};  // in UTC
    std::uint64_t seconds_ago = 0;
    RestoreCounts counts{};
    std::vector<RestoreKey> keys{};  // all of this page that are not unchanged
    std::uint64_t expiring = 0;      // restored keys that a lifecycle rule will delete within a day
    // Restored keys whose old version has a legal hold or an active retention. The new version does
    // not inherit it.
    std::uint64_t locked_before = 0;
    // The change feed has no record of permanent deletions before this time. A key whose version
    // was deleted then gets an older one, or a delete marker. Null if the feed reaches back far
    // enough.
    std::optional<std::string> unknown_before{};
    bool expires_old_versions = false;  // by a lifecycle rule, which limits the time to undo
    bool locks_new_versions = false;    // the bucket has a default retention
    bool has_quota = false;             // the bucket or its owner has one; a restore may exceed it
    std::optional<std::string> next{};
    // The summary of all pages. The last page has it, if it is the only one or the request has
    // `so_far`.
    std::optional<RestoreReport> report{};
    Fields fields() {
        return {{"to", &to, kRequired},
                {"seconds_ago", &seconds_ago},
                {"counts", &counts},
                {"keys", &keys},
                {"expiring", &expiring},
                {"locked_before", &locked_before},
                {"unknown_before", &unknown_before, kOrNull},
                {"expires_old_versions", &expires_old_versions},
                {"locks_new_versions", &locks_new_versions},
                {"has_quota", &has_quota},
                {"next", &next, kOrNull},
                {"report", &report}};
    }
};
struct RestorePreviewRequest {
    std::string bucket{};
    // A date, or how long ago: 2h. For further pages, and to begin, send the `to` of the answer.
    std::string to{};
    std::string prefix{};
    std::optional<std::string> after{};      // the `next` of the page before; it may be empty
    std::optional<RestorePreview> so_far{};  // the sum of the pages before, for `report`
    Fields fields() {
        return {{"bucket", &bucket, kRequired},
                {"to", &to, kRequired},
                {"prefix", &prefix},
                {"after", &after},
                {"so_far", &so_far}};
    }
};
runtime::Task<Result<RestorePreview>> preview_restore(FeedCall* node,
                                                      RestorePreviewRequest request);

struct RestoreJob {
    std::string id{};
    std::string bucket{};
    std::string prefix{};
    std::string to{};
    std::string asked{};  // `to` as it was typed
    // running, done, stopped, or suspended: it ended because versioning was suspended.
    std::string state{};
    std::string user{};   // who began it
    std::string began{};  // a restore to this time undoes it
    std::optional<std::string> ended{};
    RestoreCounts counts{};              // so far
    std::uint64_t expected_keys = 0;     // of all outcomes together, by the preview; 0: not known
    std::vector<RestoreKey> left_out{};  // the first ten
    std::optional<std::string> unknown_before{};  // as in RestorePreview
    bool exact = false;                           // done; no key is left out, and nothing unknown
    Fields fields() {
        return {{"id", &id},
                {"bucket", &bucket},
                {"prefix", &prefix},
                {"to", &to},
                {"asked", &asked},
                {"state", &state},
                {"user", &user},
                {"began", &began},
                {"ended", &ended, kOrNull},
                {"counts", &counts},
                {"expected_keys", &expected_keys},
                {"left_out", &left_out},
                {"unknown_before", &unknown_before, kOrNull},
                {"exact", &exact}};
    }
    [[nodiscard]] bool is_running() const { return state == "running"; }
};

struct BeginRestoreRequest {
    std::string bucket{};
    std::string to{};
    std::string prefix{};
    std::string asked{};              // `to` as it was typed, only for display; empty: `to`
    std::uint64_t expected_keys = 0;  // only to show progress
    Fields fields() {
        return {{"bucket", &bucket, kRequired},
                {"to", &to, kRequired},
                {"prefix", &prefix},
                {"asked", &asked},
                {"expected_keys", &expected_keys}};
    }
};
// If the same restore is running already, it returns that one. Fails with `kConflict` if another
// one is running.
runtime::Task<Result<RestoreJob>> begin_restore(FeedCall* node, BeginRestoreRequest request);

struct RestoreRequest {
    std::string bucket{};
    std::string id{};  // not empty: only this restore, and a bucket that has gone is no error
    Fields fields() { return {{"bucket", &bucket, kRequired}, {"id", &id}}; }
};
// The restore that is running, or else the last one.
struct LastRestore {
    std::optional<RestoreJob> restore{};
    std::optional<RestoreReport> report{};
    Fields fields() { return {{"restore", &restore, kOrNull}, {"report", &report}}; }
};
runtime::Task<Result<LastRestore>> get_restore(FeedCall* node, RestoreRequest request);
// Keys that are already restored stay so. Does nothing if no restore is running.
runtime::Task<Result<LastRestore>> stop_restore(FeedCall* node, RestoreRequest request);

// A summary for the status, and so without prefixes and keys. Do not call restores_for_status() on
// an event loop.
struct RunningRestore {
    std::string bucket{};
    std::string to{};
    std::uint64_t keys = 0;  // so far
    std::uint64_t expected_keys = 0;
    Fields fields() {
        return {
            {"bucket", &bucket}, {"to", &to}, {"keys", &keys}, {"expected_keys", &expected_keys}};
    }
};
Result<std::vector<RunningRestore>> restores_for_status(const meta::View& view);

}  // namespace hamster::admin
