// Converts a bucket between the validated values of a declaration file and DeclaredBucket
// (file_parts.h). A `Form` is the schema of a value, a word is one of its keywords, a switch is a
// boolean, and a fault is an error in the file. store() copies a value into a protobuf message, and
// shown() does the reverse (form.h).
#include <algorithm>
#include <utility>

#include "declaration/file_parts.h"
#include "declaration/yaml_policy.h"
#include "description/description.h"
#include "meta/schema/object_lock.h"
#include "meta/view/bucket_settings.h"
#include "s3/ops/bucket/bucket_tagging.h"
#include "s3/ops/bucket/bucket_website.h"
#include "s3/ops/tags.h"

namespace hamster::declaration {

namespace file_form {

namespace {

using proto::BucketSetting;

void take_bucket_tags(const Value& value, BucketSetting* out, Faults* faults) {
    for (const Value& item : value.items) {
        s3::ops::Tags alone;
        alone.Add()->set_name(item.name);
        alone[0].set_value(item.text);
        const auto checked = s3::ops::check_tags(alone, s3::ops::kMaxBucketTags);
        if (!checked) add_fault(faults, item.line, "tags: " + checked.error().message);
        *out->mutable_tags()->add_tags() = alone[0];
    }
}

void take_encryption(const Value& value, const Form& form, proto::Encryption* out, Faults* faults) {
    store(value, form, out);
    const bool has_key = !out->key_id().empty();
    const bool is_kms = value.switch_at("kms").value_or(has_key);
    out->set_kind(is_kms ? proto::Encryption::KMS : proto::Encryption::AES256);
    if (has_key && !is_kms)
        add_fault(faults, value.line, "encryption: only SSE-KMS has a key: remove `kms`");
    if (value.switch_at("by-default").value_or(true)) return;
    out->set_kind(proto::Encryption::NONE);
    if (is_kms)
        add_fault(faults, value.line, "encryption: SSE-KMS is a default: remove `by-default`");
}

void take_bucket_policy(const Value& value, const std::string& bucket, BucketSetting* out,
                        Faults* faults) {
    out->mutable_policy()->set_document(value.text);
    const auto policy = access::parse_policy(value.text, access::PolicyKind::kBucket);
    if (!value.is_good || !policy || access::check_bucket(*policy, bucket)) return;
    if (const auto keys = access::check_keys(*policy); !keys) {
        add_fault(faults, value.line, "policy: " + keys.error().what);
        return;
    }
    add_fault(faults, value.line,
              "policy: it can name only arn:aws:s3:::" + bucket + " and the objects in it");
}

void check_grants(const Value& value, Faults* faults) {
    for (const Value& item : value.items) {
        if (item.is_good && (item.find("user") == nullptr) == (item.find("group") == nullptr)) {
            add_fault(faults, item.line, "acl: a grant needs either `user` or `group`");
        }
    }
}

// A switch that is not named is off. So {}, or a single switch that is off, would switch off more
// than it seems to.
void check_public_access(const Value& value, const Form& form, Faults* faults) {
    if (value.is_good && !value.is_word && value.items.size() < form.fields.size() &&
        std::ranges::none_of(value.items, [](const Value& one) { return one.number != 0; })) {
        add_fault(faults, value.line,
                  "block-public-access: this would switch all four off. Name those that "
                  "are on, or write false");
    }
}

void take_website(const Value& value, const Form& form, proto::Website* out, Faults* faults) {
    store(value, form, out);
    if (!value.is_good) return;
    if (out->has_redirect_all() ? value.items.size() > 1 : out->index().empty()) {
        add_fault(faults, value.line, "website: it needs `index`, or nothing but `redirect-all`");
    } else if (const auto checked = s3::ops::check_website(*out); !checked) {
        const std::string& why = checked.error().message;
        add_fault(faults, value.line, "website: " + (why.empty() ? "S3 does not take it" : why));
    }
}

// A setting that has no case here, or in value_of_setting(), is converted by its form alone.
BucketSetting setting_from(const Value& value, BucketSetting::SettingCase kind,
                           const std::string& bucket, Faults* faults) {
    const Form& form = form_in("buckets").at(value.name);
    BucketSetting out;
    if (value.is_word && value.number == form.word_if_unset) return out;
    if (form.kind == Form::kList && value.items.empty()) return out;
    switch (kind) {
        case BucketSetting::kCors:
        case BucketSetting::kLifecycle:
        case BucketSetting::kNotifications:
        case BucketSetting::kReplication:
            return rules_in(value, kind, bucket, faults);
        case BucketSetting::kTags:
            take_bucket_tags(value, &out, faults);
            break;
        case BucketSetting::kEncryption:
            take_encryption(value, form, out.mutable_encryption(), faults);
            break;
        case BucketSetting::kPolicy:
            take_bucket_policy(value, bucket, &out, faults);
            break;
        case BucketSetting::kPublicAccess:
            store_setting(value, form, out.mutable_public_access());
            check_public_access(value, form, faults);
            break;
        case BucketSetting::kAcl:
            store_setting(value, form, out.mutable_acl());
            check_grants(value, faults);
            break;
        case BucketSetting::kWebsite:
            take_website(value, form, out.mutable_website(), faults);
            break;
        case BucketSetting::kExpectedWrite:  // the form has milliseconds
            out.mutable_expected_write()->set_every_s(value.number / 1000);
            break;
        default:
            store_setting(value, form, meta::mutable_content_of(&out, kind));
    }
    return out;
}

Value value_of_setting(const BucketSetting& setting, const Form& form) {
    Value out;
    switch (setting.setting_case()) {
        case BucketSetting::SETTING_NOT_SET:
            return word(form.word_if_unset);
        case BucketSetting::kEncryption:
            out = shown(setting.encryption(), form);
            if (setting.encryption().kind() == proto::Encryption::KMS && out.find("key") == nullptr)
                out.put_switch("kms", true);
            if (setting.encryption().kind() == proto::Encryption::NONE)
                out.put_switch("by-default", false);
            return out.items.empty() ? word(1) : out;
        case BucketSetting::kPublicAccess:
            out = shown(setting.public_access(), form);
            if (out.items.size() == form.fields.size()) return word(1);
            break;
        case BucketSetting::kProtection:
            out = shown(setting.protection(), form);
            out.put_switch("older", setting.protection().keeps_older());
            break;
        case BucketSetting::kTags:
            for (const proto::Pair& tag : setting.tags().tags())
                out.put_text(tag.name(), tag.value());
            break;
        case BucketSetting::kReplication:
            out = value_of_replication(setting.replication(), form);
            break;
        case BucketSetting::kExpectedWrite:
            return {.number = setting.expected_write().every_s() * 1000};
        default:
            out = shown_setting(meta::content_of(setting), form);
            if (form.kind != Form::kList) return out;
    }
    return out.items.empty() ? word(0) : out;
}

}  // namespace

DeclaredBucket bucket_in(const Value& value, Faults* faults) {
    DeclaredBucket out{.line = value.line,
                       .name = value.name,
                       .owner = value.text_at("owner"),
                       .region = value.text_at("region"),
                       .quota = quota_at(value, "quota")};
    if (const auto state = value.number_at("versioning"))
        out.versioning = static_cast<proto::Versioning>(*state);
    if (const Value* const lock = value.find("lock"); lock != nullptr && lock->is_good) {
        store(*lock, form_in("buckets").at("lock"), &out.lock.emplace());
        if (!meta::is_valid(*out.lock))
            add_fault(faults, lock->line, "lock: it needs either `days` or `years`");
    }
    if (const Value* const folders = value.find("public")) {
        out.public_folders.emplace();
        if (folders->number != 0) out.public_folders->emplace_back();
        for (const Value& folder : folders->items) out.public_folders->push_back(folder.text);
    }
    // The undo window is the recent days to which the bucket can be restored. `older` says whether
    // versions expire when they have left it.
    if (const Value* const window = value.find("protection"))
        out.leaves_older_open = window->find("older") == nullptr;
    for (const description::SettingKind kind : description::setting_kinds()) {
        const Value* const setting = value.find(meta::bucket_setting(kind).name_in_file);
        if (setting != nullptr)
            out.settings[kind] = {setting->line, setting_from(*setting, kind, out.name, faults)};
    }
    return out;
}

Value value_of(const DeclaredBucket& bucket) {
    const Form& form = form_in("buckets");
    Value out{.name = bucket.name};
    out.put_text("owner", bucket.owner);
    out.put_text("region", bucket.region);
    put_quota(&out, "quota", bucket.quota);
    if (bucket.versioning)
        out.put("versioning", word(static_cast<std::uint64_t>(*bucket.versioning)));
    if (bucket.lock) {
        const bool has_default = bucket.lock->mode() != proto::RETENTION_NONE;
        out.put("lock", has_default ? shown(*bucket.lock, form.at("lock")) : word(0));
    }
    if (bucket.public_folders) {
        Value& folders = out.put("public", {});
        for (const std::string& folder : *bucket.public_folders)
            folders.items.push_back({.text = folder});
        if (std::ranges::count(*bucket.public_folders, "") > 0) out.put_switch("public", true);
    }
    for (const meta::BucketSettingRow& row : meta::bucket_settings()) {
        const auto found = bucket.settings.find(row.kind);
        if (found == bucket.settings.end()) continue;
        Value value = value_of_setting(found->second.value, form.at(row.name_in_file));
        if (row.kind == BucketSetting::kProtection && bucket.leaves_older_open)
            std::erase_if(value.items, [](const Value& one) { return one.name == "older"; });
        out.put(row.name_in_file, std::move(value));
    }
    return out;
}

}  // namespace file_form

bool is_written_alike(const proto::BucketSetting& a, const proto::BucketSetting& b) {
    const auto kind = std::max(a.setting_case(), b.setting_case());
    // As JSON, which keeps the bytes of an id that is no UTF-8.
    const auto text_of = [kind](const proto::BucketSetting& setting) {
        DeclaredBucket bucket;
        bucket.settings[kind] = {};
        bucket.settings[setting.setting_case()].value = setting;
        return policy_json(
            file_form::written(file_form::value_of(bucket), file_form::form_in("buckets")));
    };
    return text_of(a) == text_of(b);
}

}  // namespace hamster::declaration
