#include "meta/view/feed_values.h"

#include <fmt/format.h>

#include "base/encoding.h"
#include "meta/view/compression.h"

namespace hamster::meta {

namespace {

std::string text_of_website(const proto::Website& site) {
    if (site.has_redirect_all()) return "redirect " + site.redirect_all().host();
    std::string text = "index " + site.index();
    if (!site.error_key().empty()) text += ", error " + site.error_key();
    if (!site.rules().empty()) text += fmt::format(", rules {}", site.rules_size());
    return text;
}

}  // namespace

std::string name_of_setting(std::uint32_t kind) {
    switch (kind) {
        case proto::BucketSetting::kTags:
            return "tags";
        case proto::BucketSetting::kCors:
            return "cors";
        case proto::BucketSetting::kLifecycle:
            return "lifecycle";
        case proto::BucketSetting::kEncryption:
            return "encryption";
        case proto::BucketSetting::kPolicy:
            return "policy";
        case proto::BucketSetting::kPublicAccess:
            return "public-access";
        case proto::BucketSetting::kOwnership:
            return "ownership";
        case proto::BucketSetting::kAcl:
            return "acl";
        case proto::BucketSetting::kNotifications:
            return "notifications";
        case proto::BucketSetting::kAuditReads:
            return "audit-reads";
        case proto::BucketSetting::kReplication:
            return "replication";
        case proto::BucketSetting::kReplicas:
            return "replicas";
        case proto::BucketSetting::kWebsite:
            return "website";
        case proto::BucketSetting::kCompression:
            return "compression";
        default:
            return std::to_string(kind);
    }
}

std::string text_of(const proto::BucketSetting& setting) {
    if (setting.has_tags()) return text_of(setting.tags().tags());
    if (setting.has_audit_reads()) return "on";
    if (setting.has_replicas())
        return setting.replicas().follows_unlocks() ? "on, with unlocks" : "on";
    if (setting.has_website()) return text_of_website(setting.website());
    if (setting.has_compression()) {
        return std::string(name_of_compression(setting.compression().mode()));
    }
    if (setting.has_acl()) return text_of(setting.acl());
    return setting.policy().document();
}

std::string text_of(const google::protobuf::RepeatedPtrField<proto::Pair>& tags) {
    std::string text;
    for (const proto::Pair& tag : tags) {
        if (!text.empty()) text += '&';
        text += base::uri_encode(tag.name(), false) + '=' + base::uri_encode(tag.value(), false);
    }
    return text;
}

std::string text_of(const proto::Acl& acl) {
    std::string text;
    for (const proto::Acl::Grant& grant : acl.grants()) {
        const std::string grantee = grant.grantee() == proto::Acl::USER
                                        ? base::hex_encode(base::as_bytes(grant.user()))
                                        : proto::Acl::Grantee_Name(grant.grantee());
        if (!text.empty()) text += ' ';
        text += grantee + ':' + proto::Acl::Permission_Name(grant.permission());
    }
    return text;
}

std::string text_of(const proto::ObjectLock& lock) {
    if (lock.mode() == proto::RETENTION_NONE) return "no default retention";
    const char* const mode =
        lock.mode() == proto::RETENTION_GOVERNANCE ? "GOVERNANCE" : "COMPLIANCE";
    return lock.years() > 0 ? fmt::format("{} {}y", mode, lock.years())
                            : fmt::format("{} {}d", mode, lock.days());
}

}  // namespace hamster::meta
