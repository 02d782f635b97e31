#include "access/condition_keys.h"

#include <algorithm>
#include <array>

#include "base/ascii_case.h"

namespace hamster::access {

namespace {

struct KeyRow {
    std::string_view name;  // without "s3:"; one that ends with a slash takes any tag
    KeyGroups groups;
};

constexpr auto kKeys = std::to_array<KeyRow>({
    {"accessgrantsinstancearn", keys::kAlways},
    {"accesspointnetworkorigin", keys::kAlways},
    {"accesspointtag/", keys::kAlways},
    {"authtype", keys::kAlways},
    {"buckettag/", keys::kAlways},
    {"dataaccesspointaccount", keys::kAlways},
    {"dataaccesspointarn", keys::kAlways},
    {"delimiter", keys::kListing},
    {"destinationregion", keys::kReplication},
    {"existingobjecttag/", keys::kStoredTags},
    {"if-match", keys::kIfMatch},
    {"if-none-match", keys::kWriting},
    {"inventoryaccessibleoptionalfields", keys::kInventory},
    {"isreplicationpauserequest", keys::kReplication},
    {"locationconstraint", keys::kNewBucket},
    {"max-keys", keys::kListing},
    {"object-lock-legal-hold", keys::kLegalHold},
    {"object-lock-mode", keys::kRetention},
    {"object-lock-remaining-retention-days", keys::kRetention},
    {"object-lock-retain-until-date", keys::kRetention},
    {"objectcreationoperation", keys::kWriting},
    {"prefix", keys::kListing},
    {"requestobjecttag/", keys::kSentTags},
    {"requestobjecttagkeys", keys::kSentTags},
    {"resourceaccount", keys::kAlways},
    {"signatureage", keys::kAlways},
    {"signatureversion", keys::kAlways},
    {"tlsversion", keys::kAlways},
    {"versionid", keys::kVersion},
    {"x-amz-acl", keys::kGrants},
    {"x-amz-bucket-namespace", keys::kNewBucket},
    {"x-amz-content-sha256", keys::kAlways},
    {"x-amz-copy-source", keys::kWriting},
    {"x-amz-grant-full-control", keys::kGrants},
    {"x-amz-grant-read", keys::kGrants},
    {"x-amz-grant-read-acp", keys::kGrants},
    {"x-amz-grant-write", keys::kGrants},
    {"x-amz-grant-write-acp", keys::kGrants},
    {"x-amz-metadata-directive", keys::kWriting},
    {"x-amz-object-ownership", keys::kNewBucket},
    {"x-amz-server-side-encryption", keys::kEncryption},
    {"x-amz-server-side-encryption-aws-kms-key-id", keys::kEncryption},
    {"x-amz-server-side-encryption-customer-algorithm", keys::kCustomerKey},
    {"x-amz-storage-class", keys::kClass},
    {"x-amz-website-redirect-location", keys::kWriting},
});
static_assert(std::ranges::is_sorted(kKeys, {}, &KeyRow::name));

}  // namespace

std::optional<KeyGroups> groups_of_s3_key(std::string_view key) {
    if (!key.starts_with("s3:")) return std::nullopt;
    key.remove_prefix(3);
    const std::size_t slash = key.find('/');
    const std::string_view name = slash == std::string_view::npos ? key : key.substr(0, slash + 1);
    const auto row = std::ranges::lower_bound(kKeys, name, {}, &KeyRow::name);
    const bool names_a_tag = name.size() < key.size();
    if (row == kKeys.end() || row->name != name || name.ends_with('/') != names_a_tag) {
        return std::nullopt;
    }
    return row->groups;
}

std::string kms_key_value(std::string_view name) {
    return "arn:aws:kms:::key/" + std::string(name);
}

std::string respell_kms_key(std::string_view text) {
    for (const std::string_view kind : {":key/", ":alias/"}) {
        if (text.starts_with(kind.substr(1))) return kms_key_value(text.substr(kind.size() - 1));
        const std::size_t at = text.find(kind);
        if (at != std::string_view::npos) return kms_key_value(text.substr(at + kind.size()));
    }
    const bool is_any = text.starts_with("arn:") && text.ends_with('*');
    return kms_key_value(is_any ? "*" : text);
}

std::vector<std::string> spellings_of(std::string_view key, std::string_view text) {
    if (key == kKmsKeyId) return {respell_kms_key(text)};
    if (!key.starts_with("s3:x-amz-grant-")) return {std::string(text)};
    std::vector<std::string> grantees(1);
    for (const char c : text) {
        if (c == ',') {
            grantees.emplace_back();
        } else if (c != '"' && c != ' ') {
            grantees.back() += c;
        }
    }
    for (std::string& grantee : grantees) {
        // The kind and the digits of an id may come in either case. A URI may not.
        const std::size_t equals = grantee.find('=');
        if (equals == std::string::npos) continue;
        const std::string kind = base::lower_case(grantee.substr(0, equals));
        grantee = kind == "id" ? base::lower_case(grantee) : kind + grantee.substr(equals);
    }
    return grantees;
}

bool is_vpc_key(std::string_view key) { return key.starts_with("aws:") && key.contains("vpc"); }

}  // namespace hamster::access
