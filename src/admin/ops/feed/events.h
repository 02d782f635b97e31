// The admin operations that read the change feed, which has one record for each change of the
// cluster and serves as its audit log. read_events() returns records in order, for programs that
// consume the feed. search_audit() filters them, newest first, for auditors. Both are linearizable
// on any node, scan a bounded number of records per call, and return the position at which to
// continue.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/wording/sentence.h"

namespace hamster::meta {
class View;
}
namespace hamster::proto {
class FeedHead;
}

namespace hamster::admin {

// Returns the head of the feed. Fails with `kPrecondition` if the cluster's format level is too low
// to have a feed.
Result<proto::FeedHead> needs_feed(const meta::View& view);

// A record in the form of feed/record_json.h, plus `chain`: a hash of this record and all before
// it.
struct AuditRecord {
    using Text = std::optional<std::string>;
    std::uint64_t sequence = 0;
    std::string time{};
    std::string kind{};
    std::string cause{};
    Text operation{};
    Text via{};
    Text user{};
    Text user_id{};
    Text access_key{};
    Text client{};
    Text request_id{};
    Text bucket{};
    Text key{};
    Text version_id{};
    Text bucket_id{};
    std::optional<std::uint64_t> size{};
    Text etag{};
    Text retention{};
    Text retain_until{};
    Text legal_hold{};
    Text made{};
    Text replaced{};
    std::optional<bool> bypassed_governance{};
    Text restored_version_id{};
    Text subject{};
    Text value{};
    std::optional<bool> is_removed{};
    Text proxy{};
    Text details{};
    Text error{};
    std::optional<std::uint64_t> count{};
    Text origin_version{};  // the id that clients see, if it is not `version_id`
    std::string chain{};
    Fields fields() {
        return {{"sequence", &sequence},
                {"time", &time},
                {"kind", &kind},
                {"cause", &cause},
                {"operation", &operation},
                {"via", &via},
                {"user", &user},
                {"user_id", &user_id},
                {"access_key", &access_key},
                {"client", &client},
                {"request_id", &request_id},
                {"bucket", &bucket},
                {"key", &key},
                {"version_id", &version_id},
                {"bucket_id", &bucket_id},
                {"size", &size},
                {"etag", &etag},
                {"retention", &retention},
                {"retain_until", &retain_until},
                {"legal_hold", &legal_hold},
                {"made", &made},
                {"replaced", &replaced},
                {"bypassed_governance", &bypassed_governance},
                {"restored_version_id", &restored_version_id},
                {"subject", &subject},
                {"value", &value},
                {"is_removed", &is_removed},
                {"proxy", &proxy},
                {"details", &details},
                {"error", &error},
                {"count", &count},
                {"origin_version", &origin_version},
                {"chain", &chain}};
    }
};

// What the feed holds.
struct FeedExtent {
    std::uint64_t records = 0;
    std::uint64_t first_sequence = 0;  // these two are 0 if it is empty
    std::uint64_t last_sequence = 0;
    std::optional<std::string> oldest{};  // the time of the first record
    bool has_dropped = false;             // there were older records
    std::uint64_t bytes = 0;
    std::uint64_t max_bytes = 0;
    std::uint64_t max_age_seconds = 0;
    Fields fields() {
        return {{"records", &records},
                {"first_sequence", &first_sequence},
                {"last_sequence", &last_sequence},
                {"oldest", &oldest, kOrNull},
                {"has_dropped", &has_dropped},
                {"bytes", &bytes},
                {"max_bytes", &max_bytes},
                {"max_age_seconds", &max_age_seconds}};
    }
};
// Needs only a few reads. Fails as needs_feed() does.
Result<FeedExtent> feed_extent(const meta::View& view);

inline constexpr std::uint64_t kMaxRecordsInAnswer = 1000;
inline constexpr std::uint64_t kMaxEventWaitSeconds = 20;  // below kConnectionDeadline

struct EventsRequest {
    std::uint64_t from = 0;  // the first sequence that is wanted; 0: the oldest record
    bool from_now = false;   // only what happens after this request
    std::string bucket{};
    std::uint64_t limit = kMaxRecordsInAnswer;
    std::uint64_t wait_seconds = 0;  // long polling: how long to wait if there is no record
    // Without this, a `FeedBreak` is an error, so that a program that does not handle breaks cannot
    // read past one.
    bool report_breaks = false;
    Fields fields() {
        return {
            {"from", &from},   {"from_now", &from_now},         {"bucket", &bucket},
            {"limit", &limit}, {"wait_seconds", &wait_seconds}, {"report_breaks", &report_breaks}};
    }
};
// Why a reader cannot simply continue from its position, for example because records were dropped.
struct FeedBreak {
    std::string reason{};      // gap, recovered, ahead or unreadable
    std::uint64_t missed = 0;  // records that the reader does not get
    // After a recovery: the records that it has seen from this sequence on were undone.
    std::optional<std::uint64_t> undone_from{};
    std::string message{};
    Fields fields() {
        return {{"reason", &reason},
                {"missed", &missed},
                {"undone_from", &undone_from},
                {"message", &message}};
    }
};
struct Events {
    std::vector<AuditRecord> records{};   // oldest first
    std::uint64_t next = 0;               // the `from` of the next request
    bool more = false;                    // further records are available already
    std::optional<FeedBreak> broken{};    // if set, there are no records, and `next` is past it
    std::optional<bool> bucket_exists{};  // if the request names one
    Fields fields() {
        return {{"records", &records},
                {"next", &next},
                {"more", &more},
                {"break", &broken},
                {"bucket_exists", &bucket_exists}};
    }
};
runtime::Task<Result<Events>> read_events(EventsCall* node, EventsRequest request);

std::span<const std::string_view> searchable_kinds();  // with their groups
std::span<const std::string_view> searchable_causes();
// A record must match every filter that is not empty.
struct AuditRequest {
    std::string user{};
    std::string access_key{};
    std::string bucket{};
    std::string key{};
    std::string prefix{};
    std::string version_id{};
    std::vector<std::string> kinds{};  // one of these kinds, or groups of kinds
    std::string subject{};
    std::string cause{};
    std::string operation{};
    std::string since{};  // these two as base::parse_moment() reads them
    std::string until{};  // before this moment; a day without a time counts as a whole
    std::uint64_t limit = 100;
    std::optional<std::uint64_t> before{};  // the `next` of the last answer
    bool sentences = false;  // this and `csv` request the response fields of the same names
    bool csv = false;
    Fields fields() {
        return {{"user", &user},
                {"access_key", &access_key},
                {"bucket", &bucket},
                {"key", &key},
                {"prefix", &prefix},
                {"version_id", &version_id},
                Field("kinds", &kinds).one_of(searchable_kinds()),
                {"subject", &subject},
                Field("cause", &cause).one_of(searchable_causes()),
                {"operation", &operation},
                {"since", &since},
                {"until", &until},
                {"limit", &limit},
                {"before", &before},
                {"sentences", &sentences},
                {"csv", &csv}};
    }
};
struct AuditPage {
    std::vector<AuditRecord> records{};  // newest first
    // Null when the search has ended. A page without records may still have a next one.
    std::optional<std::uint64_t> next{};
    std::optional<std::string> reached{};  // with `next`: how far back it has searched
    std::uint64_t unreadable = 0;          // damaged records that were skipped
    // The request's `since` and `until` as absolute times. Send these for the next page.
    std::optional<std::string> since{};
    std::optional<std::string> until{};
    FeedExtent feed{};
    std::vector<std::string> recoveries{};  // their times: records just before them may be missing
    std::optional<bool> bucket_exists{};    // if the request names one
    // The same records in other forms. The CSV has a header unless the request has `before`.
    std::optional<std::vector<Sentence>> sentences{};
    std::optional<std::string> csv{};
    Fields fields() {
        return {{"records", &records},
                {"next", &next, kOrNull},
                {"reached", &reached},
                {"unreadable", &unreadable},
                {"since", &since},
                {"until", &until},
                {"feed", &feed},
                {"recoveries", &recoveries},
                {"bucket_exists", &bucket_exists},
                {"sentences", &sentences},
                {"csv", &csv}};
    }
};
// Validates the request as far as that is possible without a node and a clock. Its times must be in
// a form that base::parse_moment() reads. No I/O.
Result<void> check_audit_request(const AuditRequest& request);
runtime::Task<Result<AuditPage>> search_audit(EventsCall* node, AuditRequest request);

}  // namespace hamster::admin
