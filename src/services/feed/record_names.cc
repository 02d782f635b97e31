#include "feed/record_names.h"

#include <algorithm>
#include <cstddef>

namespace hamster::feed {

namespace {

template <class Enum>
struct EnumName {
    Enum value;
    std::string_view name;
};

constexpr EnumName<proto::FeedRecord::Kind> kKindNames[] = {
    {proto::FeedRecord::OBJECT_PUT, "object-put"},
    {proto::FeedRecord::OBJECT_DELETED, "object-deleted"},
    {proto::FeedRecord::MARKER_PUT, "marker-put"},
    {proto::FeedRecord::MARKER_DELETED, "marker-deleted"},
    {proto::FeedRecord::OBJECT_TAGS, "object-tags"},
    {proto::FeedRecord::OBJECT_ACL, "object-acl"},
    {proto::FeedRecord::RETENTION, "retention"},
    {proto::FeedRecord::LEGAL_HOLD, "legal-hold"},
    {proto::FeedRecord::BUCKET_CREATED, "bucket-created"},
    {proto::FeedRecord::BUCKET_DELETED, "bucket-deleted"},
    {proto::FeedRecord::BUCKET_SETTING, "bucket-setting"},
    {proto::FeedRecord::USER, "user"},
    {proto::FeedRecord::KEY, "access-key"},
    {proto::FeedRecord::GROUP, "group"},
    {proto::FeedRecord::ROLE, "role"},
    {proto::FeedRecord::POLICY, "iam-policy"},
    {proto::FeedRecord::PROVIDER, "provider"},
    {proto::FeedRecord::SESSION, "session"},
    {proto::FeedRecord::SHARE, "share"},
    {proto::FeedRecord::RESTORE, "restore"},
    {proto::FeedRecord::CLUSTER, "cluster"},
    {proto::FeedRecord::RECOVERED, "recovered"},
    {proto::FeedRecord::REFUSED, "refused"},
    {proto::FeedRecord::SIGN_IN, "sign-in"},
    {proto::FeedRecord::READ, "read"},
    {proto::FeedRecord::LEFT_OUT, "left-out"},
};
constexpr EnumName<proto::Cause> kCauseNames[] = {
    {proto::CAUSE_REQUEST, "request"},         {proto::CAUSE_LIFECYCLE, "lifecycle"},
    {proto::CAUSE_RESTORE, "restore"},         {proto::CAUSE_EXPORT, "export"},
    {proto::CAUSE_CLUSTER, "cluster"},         {proto::CAUSE_IMPORT, "import"},
    {proto::CAUSE_REPLICATION, "replication"},
};
// These two as S3 writes them.
constexpr EnumName<proto::RetentionMode> kRetentionNames[] = {
    {proto::RETENTION_GOVERNANCE, "GOVERNANCE"}, {proto::RETENTION_COMPLIANCE, "COMPLIANCE"}};
constexpr EnumName<proto::LegalHold> kHoldNames[] = {{proto::LEGAL_HOLD_ON, "ON"},
                                                     {proto::LEGAL_HOLD_OFF, "OFF"}};

template <class Enum, std::size_t kCount>
std::string_view name_in_table(const EnumName<Enum> (&table)[kCount], Enum value) {
    const auto* const row = std::ranges::find(table, value, &EnumName<Enum>::value);
    return row == std::end(table) ? std::string_view() : row->name;
}

template <class Enum, std::size_t kCount>
std::optional<Enum> value_in_table(const EnumName<Enum> (&table)[kCount], std::string_view name) {
    const auto* const row = std::ranges::find(table, name, &EnumName<Enum>::name);
    return row == std::end(table) ? std::nullopt : std::optional(row->value);
}

}  // namespace

std::string_view name_of(proto::FeedRecord::Kind kind) { return name_in_table(kKindNames, kind); }
std::string_view name_of(proto::Cause cause) { return name_in_table(kCauseNames, cause); }
std::string_view name_of(proto::RetentionMode mode) { return name_in_table(kRetentionNames, mode); }
std::string_view name_of(proto::LegalHold hold) { return name_in_table(kHoldNames, hold); }

std::optional<proto::FeedRecord::Kind> kind_named(std::string_view name) {
    return value_in_table(kKindNames, name);
}
std::optional<proto::Cause> cause_named(std::string_view name) {
    return value_in_table(kCauseNames, name);
}
std::optional<proto::RetentionMode> retention_named(std::string_view name) {
    return value_in_table(kRetentionNames, name);
}
std::optional<proto::LegalHold> hold_named(std::string_view name) {
    return value_in_table(kHoldNames, name);
}

std::vector<std::string_view> names_of_kinds_in_feed() {
    std::vector<std::string_view> names;
    for (const auto& row : kKindNames) {
        if (is_in_feed(row.value)) names.push_back(row.name);
    }
    return names;
}

std::vector<std::string_view> names_of_causes() {
    std::vector<std::string_view> names;
    names.reserve(std::size(kCauseNames));
    for (const auto& row : kCauseNames) names.push_back(row.name);
    return names;
}

}  // namespace hamster::feed
