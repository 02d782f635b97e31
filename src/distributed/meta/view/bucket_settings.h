// The table of bucket settings: one row for each field of proto::BucketSetting. S3, the audit log,
// the files of `hamster apply` ("declarations"), imports and the second site read from it how to
// treat a setting, so they name only those settings that have logic of their own. It lies beside
// the change feed, its lowest user. CONTRIBUTING.md says how to add a setting. Any thread; no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "proto/records.pb.h"

namespace hamster::meta {

// What a second site (a read-only replica cluster) does when the first site, which takes the
// writes, changes the setting.
enum class AtSecondSite : std::uint8_t {
    // The change waits for the operator, unless sites/harmless.cc finds it harmless.
    kNeedsConsent,
    // Every value is harmless. A change waits only while the first site's state may be outdated.
    kCopied,
    // It refers to something that only one site has, such as a webhook. Its content is never sent.
    kNotCopied,
};

struct BucketSettingRow {
    proto::BucketSetting::SettingCase kind = proto::BucketSetting::SETTING_NOT_SET;
    // In the audit log and in reports. Records of the audit log are hashed on every replica, so
    // every release must give the same name, and the same `audit_text`.
    std::string_view name{};
    std::string_view name_in_file{};  // of a declaration
    // The value as the audit log shows it. Without this function, it shows none.
    std::string (*audit_text)(const proto::BucketSetting& setting) = nullptr;
    std::size_t max_xml_bytes = 64U << 10U;  // in S3's XML; this is AWS's limit for CORS
    bool is_listed = true;                   // `hamster bucket show` says that a bucket has it
    AtSecondSite at_second_site = AtSecondSite::kNeedsConsent;
    // Tells the operator of a second site why a change needs consent.
    std::string_view harm = "This site cannot tell whether the change is harmless.";
};

// In the order in which `hamster bucket show` lists them.
std::span<const BucketSettingRow> bucket_settings();

// `kind` is the number of a field of BucketSetting. It may come from a command, so any other number
// is allowed too, and gets a row with the defaults and without names.
const BucketSettingRow& bucket_setting(std::uint32_t kind);

// Whether a restore of the bucket takes back changes of this kind of setting. It leaves the undo
// window and the expected write, so that it cannot end what watches over the bucket.
bool is_restorable_setting(std::uint32_t kind);

// The format level that a cluster needs to store the setting, as level_table.cc gives it.
std::uint32_t level_of_setting(proto::BucketSetting::SettingCase kind);

// The message that `setting` holds, which must be set.
const google::protobuf::Message& content_of(const proto::BucketSetting& setting);
// Makes `setting` one of this kind, unless it is, and returns the message that it holds.
google::protobuf::Message* mutable_content_of(proto::BucketSetting* setting,
                                              proto::BucketSetting::SettingCase kind);

}  // namespace hamster::meta
