#include "cli/text/record_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/serialize.hpp>
#include <string_view>
#include <vector>

#include "base/csv_text.h"
#include "base/encoding.h"
#include "base/moments.h"
#include "base/units.h"
#include "cli/text/shown_text.h"
#include "feed/record_filter.h"
#include "feed/record_names.h"

namespace hamster::cli {

namespace {

using RecordKind = proto::FeedRecord;

constexpr std::size_t kMostShownValueBytes = 200;  // JSON and CSV have all
constexpr std::string_view kRecordColumns[] = {"time",          "sequence",   "kind",
                                               "cause",         "operation",  "user",
                                               "access_key",    "client",     "via",
                                               "bucket",        "key",        "version_id",
                                               "subject",       "value",      "is_removed",
                                               "size",          "etag",       "retention",
                                               "retain_until",  "legal_hold", "bypassed_governance",
                                               "made",          "replaced",   "restored_version_id",
                                               "request_id",    "proxy",      "details",
                                               "user_id",       "bucket_id",  "count",
                                               "origin_version"};

std::string shown_field(const admin::AuditRecord::Text& text) {
    return shown_text(text.value_or(""));
}

// As clients see it.
const admin::AuditRecord::Text& id_seen_in(const admin::AuditRecord& record) {
    return record.origin_version ? record.origin_version : record.version_id;
}

// No text can end its quotes, and go on as a part of the sentence.
std::string in_quotes(const admin::AuditRecord::Text& text) {
    std::string out = "\"";
    for (const char c : shown_field(text)) out += c == '"' ? "\\\"" : std::string(1, c);
    return out + "\"";
}

std::string shortened_field(const admin::AuditRecord::Text& text) {
    std::string whole = text.value_or("");
    if (whole.size() <= kMostShownValueBytes) return whole;
    return base::as_valid_utf8(whole.substr(0, kMostShownValueBytes)) + "...";
}

std::string actor_of(const admin::AuditRecord& record) {
    const auto cause = feed::cause_named(record.cause);
    if (cause == proto::CAUSE_LIFECYCLE) {
        return record.subject ? "the lifecycle rule " + in_quotes(record.subject)
                              : "a lifecycle rule";
    }
    if (cause == proto::CAUSE_EXPORT) return "the audit export";
    if (cause == proto::CAUSE_CLUSTER) return "the cluster";
    if (cause == proto::CAUSE_IMPORT && !record.user) return "an import";
    const std::string who = record.user     ? shown_field(record.user)
                            : record.client ? "an anonymous client"
                                            : "the operator";
    if (cause == proto::CAUSE_IMPORT) return "an import by " + who;
    if (cause == proto::CAUSE_REPLICATION)
        return record.user ? "replication by " + who : "replication";
    return cause == proto::CAUSE_RESTORE ? "a restore by " + who : who;
}

std::string object_in(const admin::AuditRecord& record) {
    return in_quotes(record.bucket.value_or("") + "/" + record.key.value_or(""));
}

// With its version, unless that is the null version.
std::string version_in(const admin::AuditRecord& record) {
    const bool has_id = record.version_id && record.version_id != "null";
    return object_in(record) + (has_id ? " version " + shown_field(id_seen_in(record)) : "");
}

std::string retention_in(const admin::AuditRecord& record) {
    return fmt::format("{} until {}", shown_field(record.retention),
                       shown_field(record.retain_until));
}

std::string deed_of_put(const admin::AuditRecord& record) {
    std::string text = fmt::format("{} {}, {}", record.replaced ? "overwrote" : "wrote",
                                   version_in(record), base::bytes_text(record.size.value_or(0)));
    if (record.restored_version_id) {
        text += ", as it was in version " + shown_field(record.restored_version_id);
    }
    if (record.retention) text += ", locked in " + retention_in(record);
    return text + (record.legal_hold == "ON" ? ", under a legal hold" : "");
}

std::string deed_of_setting(const admin::AuditRecord& record) {
    const std::string what =
        fmt::format("the {} of bucket {}", shown_field(record.subject), in_quotes(record.bucket));
    if (record.is_removed) return "removed " + what;
    const bool shows_value = record.value && record.subject != "policy";
    return "set " + what + (shows_value ? " to " + in_quotes(shortened_field(record.value)) : "");
}

std::string deed_of_entity(const admin::AuditRecord& record, std::string_view noun) {
    const std::string operation = record.operation.value_or("");
    const std::string what = fmt::format("the {} {}", noun, in_quotes(record.subject));
    if (record.is_removed) return "deleted " + what;
    const std::string policy = feed::policy_in_details(operation, record.details.value_or(""));
    if (!policy.empty() && noun != "policy") {
        const bool takes = operation.starts_with("Detach") || operation.starts_with("Delete");
        return fmt::format("{} the policy {} {} {}", takes ? "took" : "gave", in_quotes(policy),
                           takes ? "from" : "to", what);
    }
    const std::string group = feed::group_in_details(operation, record.details.value_or(""));
    if (!group.empty()) {
        const bool joins = operation.starts_with("Add");
        return fmt::format("{} {} {} the group {}", joins ? "put" : "took", what,
                           joins ? "into" : "out of", in_quotes(group));
    }
    if (operation == "DisableUser") return "disabled " + what;
    if (operation == "EnableUser") return "enabled " + what;
    if (operation == "PutPolicy" || operation == "PutProvider") return "set " + what;
    const bool is_new = operation.starts_with("Create") && operation != "CreatePolicyVersion";
    return (is_new ? "created " : "changed ") + what;
}

std::string deed_of_key(const admin::AuditRecord& record) {
    const bool is_new = record.operation.value_or("").starts_with("Create");
    return fmt::format("{} the access key {} of {}",
                       record.is_removed ? "deleted"
                       : is_new          ? "created"
                                         : "changed",
                       in_quotes(record.subject), in_quotes(record.value));
}

std::string deed_of_restore(const admin::AuditRecord& record) {
    const std::string what =
        fmt::format("the restore of {} to {}", object_in(record), shown_field(record.value));
    if (record.subject == "began") return "began " + what;
    return fmt::format("ended {}: {}, {} changed", what, shown_field(record.subject),
                       base::count_text(record.count.value_or(0), "key"));
}

// Also for a kind of a later release.
std::string deed_in_general(const admin::AuditRecord& record) {
    std::string text = "ran " + shown_field(record.operation);
    if (record.subject) text += " for " + in_quotes(record.subject);
    if (record.bucket)
        text += " on " + (record.key ? version_in(record) : in_quotes(record.bucket));
    if (record.value) text += ": " + in_quotes(shortened_field(record.value));
    return text;
}

std::string deed_of(const admin::AuditRecord& record) {
    switch (feed::kind_named(record.kind).value_or(RecordKind::CLUSTER)) {
        case RecordKind::OBJECT_PUT:
            return deed_of_put(record);
        case RecordKind::OBJECT_DELETED:
            return fmt::format("deleted {} for good", version_in(record));
        case RecordKind::MARKER_PUT:
            return fmt::format("deleted {} with the delete marker {}{}", object_in(record),
                               shown_field(id_seen_in(record)),
                               record.replaced ? ", and its null version for good" : "");
        case RecordKind::MARKER_DELETED:
            return fmt::format("removed the delete marker {} of {}",
                               shown_field(id_seen_in(record)), object_in(record));
        case RecordKind::OBJECT_TAGS:
        case RecordKind::OBJECT_ACL: {
            const std::string what = fmt::format(
                "the {} of {}", record.kind == "object-acl" ? "ACL" : "tags", version_in(record));
            if (record.is_removed) return "removed " + what;
            return fmt::format("set {} to {}", what, in_quotes(shortened_field(record.value)));
        }
        case RecordKind::RETENTION:
            if (!record.retention) return "removed the retention of " + version_in(record);
            return fmt::format("set the retention of {} to {}", version_in(record),
                               retention_in(record));
        case RecordKind::LEGAL_HOLD:
            return (record.legal_hold == "ON" ? "put a legal hold on "
                                              : "lifted the legal hold of ") +
                   version_in(record);
        case RecordKind::BUCKET_CREATED:
            return fmt::format("created the bucket {}{}", in_quotes(record.bucket),
                               record.value ? ", with object lock" : "");
        case RecordKind::BUCKET_DELETED:
            return "deleted the bucket " + in_quotes(record.bucket);
        case RecordKind::BUCKET_SETTING:
            return deed_of_setting(record);
        case RecordKind::USER:
        case RecordKind::GROUP:
        case RecordKind::ROLE:
        case RecordKind::PROVIDER:
            return deed_of_entity(record, record.kind);
        case RecordKind::POLICY:
            return deed_of_entity(record, "policy");
        case RecordKind::KEY:
            return deed_of_key(record);
        case RecordKind::SESSION:
            return record.is_removed ? "ended a session"
                                     : "got the temporary key " + in_quotes(record.subject);
        case RecordKind::RESTORE:
            return deed_of_restore(record);
        case RecordKind::RECOVERED:
            return fmt::format("took the metadata back to its state of {}, from node {}",
                               shown_field(record.value), in_quotes(record.subject));
        default:
            return deed_in_general(record);
    }
}

// Empty if nobody has asked.
std::string origin_of(const admin::AuditRecord& record) {
    if (!record.via && !record.client) return {};
    std::string text = shown_field(record.operation);
    if (record.via) text += " via " + shown_field(record.via);
    if (record.client) text += " from " + shown_field(record.client);
    if (record.access_key) text += " with key " + shown_field(record.access_key);
    if (record.details && record.details != "{}") {
        text += ", " + shown_text(shortened_field(record.details));
    }
    return " (" + text + ")";
}

}  // namespace

std::string record_line(const admin::AuditRecord& record) {
    return fmt::format("{}  #{}  {} {}{}{}", shown_text(record.time), record.sequence,
                       actor_of(record), deed_of(record),
                       record.bypassed_governance ? ", bypassing governance mode" : "",
                       origin_of(record));
}

std::string records_csv_head() { return fmt::format("{}\r\n", fmt::join(kRecordColumns, ",")); }

std::string record_csv(const boost::json::object& record) {
    std::vector<std::string> cells;
    cells.reserve(std::size(kRecordColumns));
    for (const std::string_view column : kRecordColumns) {
        const boost::json::value* const value = record.if_contains(column);
        cells.push_back(value == nullptr     ? ""
                        : value->is_string() ? base::csv_text(value->get_string())
                                             : base::csv_text(boost::json::serialize(*value)));
    }
    return fmt::format("{}\r\n", fmt::join(cells, ","));
}

std::string extent_text(const admin::FeedExtent& feed) {
    const std::string limits =
        fmt::format("{} of {}, kept for {}", base::bytes_text(feed.bytes),
                    base::bytes_text(feed.max_bytes), base::span_text(feed.max_age_seconds * 1000));
    if (!feed.oldest) return "no records, " + limits;
    return fmt::format("records {} to {}, since {}, {}", feed.first_sequence, feed.last_sequence,
                       *feed.oldest, limits);
}

std::string reach_text(const admin::AuditPage& page) {
    const admin::FeedExtent& feed = page.feed;
    std::string text = feed.oldest ? fmt::format("The feed reaches back to {}.", *feed.oldest)
                                   : "The feed is empty.";
    text += feed.has_dropped
                ? fmt::format(" Older records have left it: it keeps {}, and {} at most.\n",
                              base::span_text(feed.max_age_seconds * 1000),
                              base::bytes_text(feed.max_bytes))
                : " Nothing was recorded before.\n";
    for (const std::string& time : page.recoveries) {
        text += fmt::format(
            "The recovery at {} may have undone changes, with their records. "
            "`-kind recovered` shows it.\n",
            time);
    }
    return text;
}

}  // namespace hamster::cli
