#include "admin/wording/records.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <span>

#include "admin/wording/operation_words.h"
#include "base/csv_field.h"
#include "base/encoding.h"
#include "base/units.h"
#include "feed/record_filter.h"
#include "feed/record_names.h"
#include "iam/policy_names.h"
#include "meta/schema/feed.h"
#include "meta/schema/undo_window.h"

namespace hamster::admin::wording {

namespace {

using RecordKind = proto::FeedRecord;

constexpr std::size_t kMostShownValueBytes = 200;  // JSON and CSV have all
constexpr std::string_view kRecordColumns[] = {
    "time",           "sequence",   "kind",
    "cause",          "operation",  "user",
    "access_key",     "client",     "via",
    "bucket",         "key",        "version_id",
    "subject",        "value",      "is_removed",
    "size",           "etag",       "retention",
    "retain_until",   "legal_hold", "bypassed_governance",
    "made",           "replaced",   "restored_version_id",
    "request_id",     "proxy",      "details",
    "user_id",        "bucket_id",  "count",
    "origin_version", "parent_key"};

struct NamedWords {
    std::string_view name;
    std::string_view words;
};
constexpr NamedWords kSettingWords[] = {
    {"acl", "ACL"},
    {"compression", "compression"},
    {"cors", "CORS rules"},
    {"expected-write", "expected write"},
    {"lifecycle", "lifecycle rules"},
    {"object-lock", "object lock"},
    {"ownership", "object ownership"},
    {"public-access", "block of public access"},
    {"website", "website"},
};

// {} stands for the disk. A change that the cluster makes by itself is looked up by the name of its
// command and the record's value.
constexpr NamedWords kDiskWords[] = {
    {"AcceptDisk", "took the disk {} as healthy"},
    {"DrainDisk", "began to drain the disk {}"},
    {"RemoveDisk", "removed the disk {}"},
    {"RemoveDisk lost", "removed the disk {}, with what only it had"},
    {"SetDiskState active", "took the disk {} into use again"},
    {"SetDiskState dead", "gave the disk {} up as dead"},
    {"UndrainDisk", "stopped draining the disk {}"},
};

// Empty if the table has none.
std::string_view words_in(std::span<const NamedWords> table, const Text& name) {
    const auto found = std::ranges::find(table, name.value_or(""), &NamedWords::name);
    return found == table.end() ? "" : found->words;
}

std::string shortened_field(const Text& text) {
    std::string whole = text.value_or("");
    if (whole.size() <= kMostShownValueBytes) return whole;
    return base::as_valid_utf8(whole.substr(0, kMostShownValueBytes)) + "...";
}

// Returns the first of these arguments that the recorded request had.
Text asked_in(const AuditRecord& record, std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) {
        std::string text = feed::text_in_details(record.details.value_or(""), name);
        if (!text.empty()) return text;
    }
    return std::nullopt;
}

Sentence person_in(const AuditRecord& record) {
    if (!record.user) return say(record.client ? "an anonymous client" : "an operator on a node");
    if (record.via == "socket") return say("{}, from a shell on a node,", {as_name(record.user)});
    // "person" is trusted only for a role. Any other caller may have sent a parameter of that name.
    const Text person = record.user->contains('/') ? asked_in(record, {"person"}) : Text();
    return person ? say("{}, as {},", {as_name(person), as_name(record.user)})
                  : as_name(record.user);
}

// The undo window is the recent days to which a protected bucket can be restored. A shorter one has
// to wait, and the command for expiry then puts it in force.
bool is_end_of_wait(const AuditRecord& record) {
    return feed::cause_named(record.cause) == proto::CAUSE_LIFECYCLE &&
           feed::kind_named(record.kind) == RecordKind::BUCKET_SETTING;
}

bool has_left_undo_window(const AuditRecord& record) {
    return feed::cause_named(record.cause) == proto::CAUSE_LIFECYCLE &&
           record.subject == meta::kUndoWindowRule;
}

Sentence actor_of(const AuditRecord& record) {
    if (is_end_of_wait(record) || has_left_undo_window(record)) return say("the cluster");
    const Sentence person = person_in(record);
    switch (feed::cause_named(record.cause).value_or(proto::CAUSE_REQUEST)) {
        case proto::CAUSE_LIFECYCLE:
            return say(record.subject ? "the lifecycle rule {}" : "a lifecycle rule",
                       {in_quotes(record.subject)});
        case proto::CAUSE_EXPORT:
            return say("the audit export");
        case proto::CAUSE_CLUSTER:
            return say("the cluster");
        case proto::CAUSE_IMPORT:
            return say(record.user ? "an import by {}" : "an import", {person});
        case proto::CAUSE_REPLICATION:
            return say(record.user ? "replication by {}" : "replication", {person});
        case proto::CAUSE_RESTORE:
            return say(record.kind == "restore" ? "{}" : "a restore by {}", {person});
        default:
            return person_in(record);
    }
}

std::string path_in(const AuditRecord& record) {
    return record.bucket.value_or("") + (record.key ? "/" + *record.key : "");
}

Sentence object_in(const AuditRecord& record) { return {Phrase{"object", path_in(record)}}; }

// The version id as clients see it: for an imported or replicated version, that of its origin, the
// other store. Empty for the null version.
Sentence id_in(const AuditRecord& record, std::string_view words) {
    const Text& id = record.origin_version ? record.origin_version : record.version_id;
    return id && id != "null" ? as_detail(say(words, {as_name(id)})) : Sentence();
}

Sentence version_in(const AuditRecord& record) {
    return say("{}{}", {object_in(record), id_in(record, " version {}")});
}

Sentence value_in(const AuditRecord& record, std::string_view words) {
    if (!record.value) return {};
    return as_detail(say(words, {in_quotes(shortened_field(record.value))}));
}

Sentence retention_in(const AuditRecord& record) {
    return say("until {} in {} mode", {as_time(record.retain_until), as_name(record.retention)});
}

// An imported or replicated version is older than its record. A restore goes by this date, `made`.
Sentence own_date_in(const AuditRecord& record) {
    return record.made ? say(", dated {}", {as_time(record.made)}) : Sentence();
}

// The functions action_*() return the predicate of a record's sentence: what the actor did.
Sentence action_of_put(const AuditRecord& record) {
    Sentence action_text = say(record.replaced ? "overwrote {}" : "wrote {}", {version_in(record)});
    if (record.restored_version_id) {
        action_text = say("brought back an earlier version{} of {}{}",
                          {as_detail(say(" ({})", {as_name(record.restored_version_id)})),
                           object_in(record), id_in(record, " as version {}")});
    }
    action_text = say("{}{}{}", {action_text, own_date_in(record),
                                 as_detail(say(", " + base::bytes_text(record.size.value_or(0))))});
    if (record.retention) action_text = say("{}, locked {}", {action_text, retention_in(record)});
    return record.legal_hold == "ON" ? say("{}, under a legal hold", {action_text}) : action_text;
}

// The sentence says "asked to", because the record does not tell whether the change took effect at
// once or has to wait.
Sentence action_of_protection(const AuditRecord& record, const Sentence& bucket) {
    if (is_end_of_wait(record)) {
        return say(record.is_removed ? "waited, and ended the protection of {}"
                                     : "waited, and shortened the undo window of {} to {}",
                   {bucket, as_name(record.value)});
    }
    const bool is_at_once = record.operation == "SetProtection" &&
                            record.details.value_or("").contains(R"("at_once":true)");
    const Sentence action_text =
        say(record.is_removed ? "asked to end the protection of {}" : "asked to protect {} for {}",
            {bucket, as_name(record.value)});
    return is_at_once ? say("{}, at once", {action_text}) : action_text;
}

Sentence action_of_setting(const AuditRecord& record) {
    const Sentence bucket = say("the bucket {}", {in_quotes(record.bucket)});
    if (record.subject == "versioning") {
        return say(
            record.value == "Enabled" ? "turned versioning on in {}" : "suspended versioning in {}",
            {bucket});
    }
    if (record.subject == "protection") return action_of_protection(record, bucket);
    if (record.subject == "audit-reads") {
        return say(
            record.is_removed ? "stopped logging the reads of {}" : "began to log the reads of {}",
            {bucket});
    }
    if (record.subject == "compression" && record.is_removed) {
        return say("let {} follow the compression of the cluster", {bucket});
    }
    const std::string_view words = words_in(kSettingWords, record.subject);
    return say(record.is_removed ? "removed the {} of {}" : "set the {} of {}{}",
               {words.empty() ? as_name(record.subject) : say(words), bucket,
                record.subject == "policy" ? Sentence() : value_in(record, " to {}")});
}

Sentence action_of_entity(const AuditRecord& record, const Sentence& what) {
    const std::string operation = record.operation.value_or("");
    if (record.is_removed) return say("deleted {}", {what});
    if (operation == "RenameKey" || operation == "RenameMyKey") {
        const Text name = asked_in(record, {"key_name"});
        return say(name ? "renamed {} to {}" : "removed the name of {}", {what, in_quotes(name)});
    }
    const Text status = operation == "UpdateAccessKey" ? asked_in(record, {"Status"}) : Text();
    if (operation == "DisableUser" || operation == "DisableGroup" || status == "Inactive")
        return say("disabled {}", {what});
    if (operation == "EnableUser" || operation == "EnableGroup" || status == "Active")
        return say("enabled {}", {what});
    if (operation == "Apply" && asked_in(record, {"adds"})) return say("set up {}", {what});
    if (operation == "PutPolicy" || operation == "PutProvider") return say("set {}", {what});
    const bool is_new = operation.starts_with("Create") && operation != "CreatePolicyVersion";
    return say(is_new ? "created {}" : "changed {}", {what});
}

// Describes a change of a user, a group or a role.
Sentence action_of_holder(const AuditRecord& record) {
    const Sentence what = say("the {} {}", {as_name(record.kind), in_quotes(record.subject)});
    const std::string operation = record.operation.value_or("");
    const std::string policy =
        iam::typed_policy_name(feed::policy_in_details(operation, record.details.value_or("")));
    const bool gives = operation.starts_with("Attach") || operation.starts_with("Put");
    const bool takes = operation.starts_with("Detach") || operation.starts_with("Delete");
    if (operation.ends_with("PermissionsBoundary")) {
        return say(takes ? "removed the permissions boundary of {}"
                         : "set the permissions boundary of {} to {}",
                   {what, in_quotes(policy)});
    }
    if (const Text lost = asked_in(record, {"instead_of"})) {
        return say("gave the policy {} to {}, in place of {}",
                   {in_quotes(policy), what, in_quotes(lost)});
    }
    if (!policy.empty() && asked_in(record, {"replaces"})) {
        return say("changed the inline policy {} of {}", {in_quotes(policy), what});
    }
    if (!policy.empty() && (gives || takes)) {
        return say(takes ? "took the policy {} from {}" : "gave the policy {} to {}",
                   {in_quotes(policy), what});
    }
    const std::string group = feed::group_in_details(operation, record.details.value_or(""));
    if (group.empty()) return action_of_entity(record, what);
    return say(
        operation.starts_with("Add") ? "added {} to the group {}" : "removed {} from the group {}",
        {what, in_quotes(group)});
}

Sentence action_of_restore(const AuditRecord& record) {
    const Sentence what = say("{} to {}", {in_quotes(path_in(record)), as_time(record.value)});
    const Sentence changed = as_keys(record.count.value_or(0));
    if (record.subject == "began") return say("began to restore {}", {what});
    if (record.subject == "done") return say("restored {}, which changed {}", {what, changed});
    if (record.operation == "StopRestore")
        return say("stopped the restore of {}, after {}", {what, changed});
    return say("had begun to restore {}; it was {} after {}",
               {what, as_name(record.subject), changed});
}

// Empty for other records.
Sentence action_on_disk(const AuditRecord& record) {
    const std::string operation = record.operation.value_or("");
    if (!operation.contains("Disk")) return {};
    if (operation == "PutDisks") {
        return say(record.value ? "recorded disks of the node {}: {}"
                                : "recorded the disks of the node {}",
                   {in_quotes(record.subject), as_name(record.value)});
    }
    const Text path = asked_in(record, {"path"});
    if (operation == "AddDisk") return say("added a disk at {}", {in_quotes(path)});
    const Text disk =
        record.subject.value_or("").contains('/') ? record.subject : asked_in(record, {"disk"});
    if (!disk) return {};
    if (operation == "ReplaceDisk") {
        return say(
            path ? "began to replace the disk {} by one at {}" : "began to replace the disk {}",
            {in_quotes(disk), in_quotes(path)});
    }
    const std::string_view words =
        words_in(kDiskWords, operation + " " + record.value.value_or(""));
    return say(words.empty() ? words_in(kDiskWords, operation) : words, {in_quotes(disk)});
}

// Empty for an operation of a later release.
Sentence action_of_operation(const AuditRecord& record, const Text& about) {
    const bool is_off = record.details.value_or("").contains(R"("off":true)");
    const OperationWords* const words = words_of_operation(
        record.operation.value_or(""), is_off ? "off" : asked_in(record, {"do"}).value_or(""));
    if (words == nullptr) return {};
    const Text argument = words->argument.empty() ? Text() : asked_in(record, {words->argument});
    return say("{}{}", {say(words->words, {in_quotes(about)}),
                        argument ? say(words->more_words, {in_quotes(argument)}) : Sentence()});
}

// The fallback, which also covers the kinds of record that a later release adds.
Sentence action_in_general(const AuditRecord& record) {
    // The level is the cluster's format version.
    if (record.operation == "RaiseLevel") return say("went to level {}", {as_name(record.value)});
    if (Sentence action_text = action_on_disk(record); !action_text.empty()) return action_text;
    Text about = record.subject;
    if (!about && !record.bucket) about = asked_in(record, {"name", "node", "bucket"});
    // This is `hamster apply`, which makes the cluster match a configuration file.
    if (record.operation == "Apply") {
        return say(asked_in(record, {"adds"}) ? "set up the {}" : "changed the {}",
                   {as_name(asked_in(record, {"adds", "changes"}))});
    }
    if (record.operation == "SetCompression" && !about && !record.bucket) {
        return say("set the compression of the cluster to {}",
                   {in_quotes(asked_in(record, {"mode"}))});
    }
    if (record.operation == "RotateMasterKey" && !asked_in(record, {"name"})) {
        return say(record.subject == "secret" ? "began to replace the lost cluster secret"
                                              : "rotated the cluster's key");
    }
    if (record.operation == "SetSetting") {
        return say("changed the setting {} to {}",
                   {in_quotes(about), in_quotes(asked_in(record, {"value", "do"}))});
    }
    Sentence action_text = action_of_operation(record, about ? about : record.bucket);
    if (action_text.empty()) {
        action_text = say(about ? "ran {} for {}" : "ran {}",
                          {as_name(record.operation.value_or(record.kind)), in_quotes(about)});
        if (record.bucket && !record.key)
            action_text = say("{} on {}", {action_text, in_quotes(record.bucket)});
    }
    if (record.key) action_text = say("{}, {}", {action_text, version_in(record)});
    return say("{}{}", {action_text, value_in(record, ": {}")});
}

// Empty for other kinds.
Sentence action_on_object(const AuditRecord& record, RecordKind::Kind kind) {
    const Sentence object = object_in(record);
    const Sentence version = version_in(record);
    const Sentence id = id_in(record, " ({})");
    switch (kind) {
        case RecordKind::OBJECT_PUT:
            return action_of_put(record);
        case RecordKind::OBJECT_DELETED:
            if (id.empty()) return say("deleted {} for good", {object});
            return say("deleted a version{} of {} for good", {id, object});
        case RecordKind::MARKER_PUT:
            return say("deleted {}, with a delete marker{}{}{}",
                       {object, id, own_date_in(record),
                        say(record.replaced ? ", and its unversioned content for good" : "")});
        case RecordKind::MARKER_DELETED:
            return say("removed a delete marker{} of {}", {id, object});
        case RecordKind::OBJECT_TAGS:
        case RecordKind::OBJECT_ACL:
            return say(record.is_removed ? "removed the {} of {}" : "set the {} of {}{}",
                       {say(kind == RecordKind::OBJECT_ACL ? "ACL" : "tags"), version,
                        value_in(record, " to {}")});
        case RecordKind::RETENTION:
            return say(record.retention ? "locked {} {}" : "removed the retention of {}",
                       {version, retention_in(record)});
        case RecordKind::SHARE:
            return say("shared {} by a link until {}", {version, as_time(record.value)});
        case RecordKind::LEGAL_HOLD:
            return say(record.legal_hold == "ON" ? "put a legal hold on {}"
                                                 : "lifted the legal hold of {}",
                       {version});
        default:
            return {};
    }
}

Sentence action_of(const AuditRecord& record) {
    const RecordKind::Kind kind = feed::kind_named(record.kind).value_or(RecordKind::CLUSTER);
    if (Sentence action_text = action_on_object(record, kind); !action_text.empty()) {
        if (has_left_undo_window(record))
            return say("{}, as it had left the undo window", {action_text});
        if (record.operation != "EraseVersions") return action_text;
        return say("{}, regardless of any undo window", {action_text});
    }
    if (kind == RecordKind::CLUSTER && record.key && record.value == meta::kMadeCurrent) {
        return say("made {} current again", {version_in(record)});
    }
    const Sentence subject = in_quotes(record.subject);
    switch (kind) {
        case RecordKind::BUCKET_CREATED:
            return say(
                record.value ? "created the bucket {}, with object lock" : "created the bucket {}",
                {in_quotes(record.bucket)});
        case RecordKind::BUCKET_DELETED:
            return say("deleted the bucket {}", {in_quotes(record.bucket)});
        case RecordKind::BUCKET_SETTING:
            return action_of_setting(record);
        case RecordKind::USER:
        case RecordKind::GROUP:
        case RecordKind::ROLE:
            return action_of_holder(record);
        case RecordKind::PROVIDER:
            return action_of_entity(record, say("the provider {}", {subject}));
        case RecordKind::POLICY:
            return action_of_entity(
                record, say("the policy {}",
                            {in_quotes(iam::typed_policy_name(record.subject.value_or("")))}));
        case RecordKind::KEY:
            return action_of_entity(
                record, say(record.value ? "the access key {} of {}" : "the access key {}",
                            {subject, in_quotes(record.value)}));
        case RecordKind::SESSION:
            return say(record.is_removed ? "ended a session" : "got the temporary key {}",
                       {subject});
        case RecordKind::RESTORE:
            return action_of_restore(record);
        case RecordKind::RECOVERED:
            if (!record.subject) {
                return say("went on from a copy of its files, with their state of {}",
                           {as_time(record.value)});
            }
            return say("took the metadata back to its state of {}, from the node {}",
                       {as_time(record.value), subject});
        default:
            return action_in_general(record);
    }
}

// Says where the request came from. Empty if no request has caused the record.
Sentence origin_in(const AuditRecord& record) {
    if (!record.via && !record.client) return {};
    std::string text = record.operation.value_or("");
    if (record.via) text += " via " + *record.via;
    if (record.client) text += " from " + *record.client;
    if (record.access_key) text += " with key " + *record.access_key;
    if (record.parent_key) text += " of key " + *record.parent_key;
    if (record.details && record.details != "{}") text += ", " + shortened_field(record.details);
    return as_detail(say(" ({})", {as_name(text)}));
}

}  // namespace

Sentence record_sentence(const AuditRecord& record) {
    return say(record.bypassed_governance ? "{} {}, bypassing governance mode{}" : "{} {}{}",
               {actor_of(record), action_of(record), origin_in(record)});
}

std::string records_csv_head() { return fmt::format("{}\r\n", fmt::join(kRecordColumns, ",")); }

std::string record_csv(const boost::json::object& record) {
    std::vector<std::string> cells;
    cells.reserve(std::size(kRecordColumns));
    for (const std::string_view column : kRecordColumns) {
        const boost::json::value* const value = record.if_contains(column);
        cells.push_back(value == nullptr     ? ""
                        : value->is_string() ? base::csv_field(value->get_string())
                                             : base::csv_field(boost::json::serialize(*value)));
    }
    return fmt::format("{}\r\n", fmt::join(cells, ","));
}

}  // namespace hamster::admin::wording
