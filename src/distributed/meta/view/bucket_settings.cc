#include "meta/view/bucket_settings.h"

#include <fmt/format.h>
#include <google/protobuf/descriptor.h>

#include "base/assert.h"
#include "meta/schema/level.h"
#include "meta/schema/undo_window.h"
#include "meta/view/compression.h"
#include "meta/view/feed_values.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

namespace setting_table {
namespace {

using proto::BucketSetting;

std::string policy_text(const BucketSetting& setting) { return setting.policy().document(); }
std::string tags_text(const BucketSetting& setting) { return text_of(setting.tags().tags()); }
std::string acl_text(const BucketSetting& setting) { return text_of(setting.acl()); }
std::string protection_text(const BucketSetting& setting) { return text_of(setting.protection()); }
std::string switch_text(const BucketSetting&) { return "on"; }

std::string compression_text(const BucketSetting& setting) {
    return std::string(name_of_compression(setting.compression().mode()));
}

std::string expected_write_text(const BucketSetting& setting) {
    return fmt::format("{}s", setting.expected_write().every_s());
}

std::string replicas_text(const BucketSetting& setting) {
    return setting.replicas().follows_unlocks() ? "on, with unlocks" : "on";
}

std::string website_text(const BucketSetting& setting) {
    const proto::Website& site = setting.website();
    if (site.has_redirect_all()) return "redirect " + site.redirect_all().host();
    std::string text = "index " + site.index();
    if (!site.error_key().empty()) text += ", error " + site.error_key();
    if (!site.rules().empty()) text += fmt::format(", rules {}", site.rules_size());
    return text;
}

constexpr std::size_t kMaxRulesXmlBytes = 2U << 20U;  // 1,000 rules with long filters
constexpr std::string_view kCouldBecomePublic = "It could open the copy to the public.";

constexpr BucketSettingRow kRows[] = {
    {.kind = BucketSetting::kPolicy,
     .name = "policy",
     .name_in_file = "policy",
     .audit_text = policy_text,
     .harm = "It would open the copy to the public, or to a user of this site's own."},
    {.kind = BucketSetting::kLifecycle,
     .name = "lifecycle",
     .name_in_file = "lifecycle",
     .max_xml_bytes = kMaxRulesXmlBytes,
     .harm = "These rules would expire objects or delete versions at this site."},
    // The undo window: the number of days for which the bucket can be restored to any moment.
    {.kind = BucketSetting::kProtection,
     .name = "protection",
     .name_in_file = "protection",
     .audit_text = protection_text,
     .harm = "Versions that have left the undo window would be deleted at this site."},
    {.kind = BucketSetting::kEncryption,
     .name = "encryption",
     .name_in_file = "encryption",
     .harm = "New objects would be encrypted less, or under another key, such as a client's."},
    {.kind = BucketSetting::kCompression,
     .name = "compression",
     .name_in_file = "compression",
     .audit_text = compression_text,
     .harm =
         "Encrypted objects would be compressed, so their lengths would tell of their content."},
    {.kind = BucketSetting::kReplication,
     .name = "replication",
     .name_in_file = "replication",
     .max_xml_bytes = kMaxRulesXmlBytes,
     .at_second_site = AtSecondSite::kNotCopied},
    {.kind = BucketSetting::kNotifications,
     .name = "notifications",
     .name_in_file = "notifications",
     .at_second_site = AtSecondSite::kNotCopied},
    {.kind = BucketSetting::kWebsite,
     .name = "website",
     .name_in_file = "website",
     .audit_text = website_text,
     .max_xml_bytes = 128U << 10U,              // as in AWS
     .at_second_site = AtSecondSite::kCopied},  // it serves only what is public anyway
    {.kind = BucketSetting::kCors,
     .name = "cors",
     .name_in_file = "cors",
     .at_second_site = AtSecondSite::kCopied},
    {.kind = BucketSetting::kTags,
     .name = "tags",
     .name_in_file = "tags",
     .audit_text = tags_text,
     .at_second_site = AtSecondSite::kCopied},
    {.kind = BucketSetting::kExpectedWrite,
     .name = "expected-write",
     .name_in_file = "expect-write",
     .audit_text = expected_write_text,
     .is_listed = false,  // `hamster bucket show` has a line for its value
     .at_second_site = AtSecondSite::kCopied},
    {.kind = BucketSetting::kPublicAccess,
     .name = "public-access",
     .name_in_file = "block-public-access",
     .is_listed = false,
     .harm = kCouldBecomePublic},
    {.kind = BucketSetting::kOwnership,
     .name = "ownership",
     .name_in_file = "object-ownership",
     .is_listed = false,
     .harm = kCouldBecomePublic},
    {.kind = BucketSetting::kAcl,
     .name = "acl",
     .name_in_file = "acl",
     .audit_text = acl_text,
     .is_listed = false,
     .harm = kCouldBecomePublic},
    {.kind = BucketSetting::kAuditReads,
     .name = "audit-reads",
     .name_in_file = "audit-reads",
     .audit_text = switch_text,
     .is_listed = false,
     .harm = "Reads would not be recorded any more."},
    {.kind = BucketSetting::kReplicas,
     .name = "replicas",
     .name_in_file = "accept-replicas",
     .audit_text = replicas_text,
     .is_listed = false,
     .at_second_site = AtSecondSite::kNotCopied},
};

const google::protobuf::FieldDescriptor* field_of(BucketSetting::SettingCase kind) {
    const auto* const field = BucketSetting::descriptor()->FindFieldByNumber(kind);
    HAMSTER_ASSERT(field != nullptr, static_cast<int>(kind));
    return field;
}

}  // namespace
}  // namespace setting_table

std::span<const BucketSettingRow> bucket_settings() { return setting_table::kRows; }

bool is_restorable_setting(std::uint32_t kind) {
    return !bucket_setting(kind).name.empty() && kind != proto::BucketSetting::kProtection &&
           kind != proto::BucketSetting::kExpectedWrite;
}

const BucketSettingRow& bucket_setting(std::uint32_t kind) {
    static constexpr BucketSettingRow kUnknown;
    for (const BucketSettingRow& row : setting_table::kRows) {
        if (static_cast<std::uint32_t>(row.kind) == kind) return row;
    }
    return kUnknown;
}

std::uint32_t level_of_setting(proto::BucketSetting::SettingCase kind) {
    proto::Command command;
    command.mutable_put_bucket_setting()->set_kind(static_cast<std::uint32_t>(kind));
    return level_needed_by(command);
}

const google::protobuf::Message& content_of(const proto::BucketSetting& setting) {
    return proto::BucketSetting::GetReflection()->GetMessage(
        setting, setting_table::field_of(setting.setting_case()));
}

google::protobuf::Message* mutable_content_of(proto::BucketSetting* setting,
                                              proto::BucketSetting::SettingCase kind) {
    return proto::BucketSetting::GetReflection()->MutableMessage(setting,
                                                                 setting_table::field_of(kind));
}

}  // namespace hamster::meta
