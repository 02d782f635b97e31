// Compares a second history (a diverged copy of the metadata, see histories.h) with the current
// one. It finds the object versions that only the second has, and decides where a restore may put
// each (docs/adr/0117).
//
// A version that the current history lacks was either written in the second one, or deleted in the
// current one. The two change feeds (the hash-chained records of all changes) tell which: their
// hashes are equal up to the fork, and the current feed records each removal after it. If that feed
// no longer reaches back to the fork, every such version counts as written in the second history,
// but none is restored to its own key.
//
// It only reads, and may block. Use it from one thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/ops/second_history.h"
#include "iam/missed_revocations.h"
#include "meta/view/view.h"

namespace hamster::node {

// A version of the second history.
struct OtherVersion {
    proto::Bucket bucket;
    std::string key;
    proto::Version version;
    // the id that clients see of the key's next newer version there; empty: none
    std::string newer;
};

struct RestorePlan {
    enum class Kind : std::uint8_t {
        kNothing,
        kLock,     // both have the version, and the second history has locked it more strictly
        kInPlace,  // it goes back to its key
        kApart,    // it goes to recovery_bucket_of()
        // Both have the version, but the second history has rewritten its blob (its stored bytes)
        // and may have removed the shards that the current one refers to. If it has, this is
        // treated as kApart.
        kApartIfLost,
    };
    Kind kind = Kind::kNothing;
    bool extends_retention = false;  // these two for kLock
    bool sets_hold = false;
    bool is_key_unused = false;  // for kInPlace: the restore requires that the key has no object
};

// The name of the bucket for the versions of `bucket` that cannot go back to their keys.
std::string recovery_bucket_of(const proto::Bucket& bucket);
// Returns a version's id in that bucket. A null version gets a real id, because several may be
// restored for one key.
std::string recovery_id_of(const proto::Version& version);

class HistoryComparison {
  public:
    explicit HistoryComparison(meta::View other) : other_(std::move(other)) {}

    // Returns the users and keys that the second history has deleted or disabled since the fork,
    // and the keys whose secret it has replaced.
    Result<std::vector<iam::MissedRevocation>> revocations(const meta::View& current);
    // Call once, before the following. Adds to `report` the second history's changes that a restore
    // does not repeat.
    Result<void> begin(const meta::View& current, admin::HistoryReport* report);
    // Examines the next versions of `bucket` in listing order, and returns those that need an
    // action. Returns nullopt at the end of the bucket; the next call then begins another bucket.
    Result<std::optional<std::vector<OtherVersion>>> next_page(const meta::View& current,
                                                               const proto::Bucket& bucket);
    // `current` is at least as new as in all earlier calls.
    Result<RestorePlan> plan(const meta::View& current, const OtherVersion& one);
    // Whether the bucket exists only in the second history, and can get its name again.
    [[nodiscard]] Result<bool> may_create(const meta::View& current,
                                          const proto::Bucket& bucket) const;

  private:
    // What the current history has done since the fork.
    enum class Event : std::uint8_t {
        kRemoved,
        kRetentionChanged,
        kHoldChanged,
        kKeyDeleted,
        kBucketDeleted
    };

    Result<std::uint64_t> find_fork(const meta::View& current);
    Result<void> follow_feed(const meta::View& current);
    void add_event(const proto::FeedRecord& record);
    [[nodiscard]] bool has(Event event, std::string_view bucket, std::string_view key = {},
                           std::string_view version = {}) const;
    [[nodiscard]] Result<RestorePlan> decide(const meta::View& current,
                                             const OtherVersion& one) const;
    [[nodiscard]] Result<RestorePlan> plan_shared(const meta::View& current,
                                                  const OtherVersion& one,
                                                  const proto::Version& here) const;
    [[nodiscard]] Result<RestorePlan> plan_missing(const meta::View& current,
                                                   const OtherVersion& one,
                                                   const proto::Bucket& bucket) const;
    // Whether an earlier restore has put the version into recovery_bucket_of().
    [[nodiscard]] Result<bool> was_put_apart(const meta::View& current,
                                             const OtherVersion& one) const;

    const meta::View other_;
    std::set<std::uint64_t> events_;  // the hashes of the Events since the fork
    std::uint64_t next_record_ = 0;   // the next sequence number to read in the current feed
    bool knows_all_events_ = false;
    // The second history has changed or removed a user, key or policy that the current one has.
    bool has_other_rights_ = false;
    std::optional<meta::VersionEntry> last_;  // the last version of the previous page
};

}  // namespace hamster::node
