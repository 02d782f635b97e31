#include "transfer/import/source_settings.h"

#include <fmt/format.h>

#include <pugixml.hpp>
#include <sstream>
#include <utility>

#include "access/public.h"
#include "meta/schema/lifecycle.h"
#include "s3/ops/bucket/bucket_cors.h"
#include "s3/ops/bucket/bucket_encryption.h"
#include "s3/ops/bucket/bucket_tagging.h"
#include "s3/ops/bucket/lifecycle_xml.h"
#include "s3/ops/bucket/public_access.h"
#include "s3/ops/tags.h"
#include "transfer/import/foreign_policy.h"

namespace hamster::transfer {

namespace {

class SourceSettingsReader {
  public:
    SourceSettingsReader(const SourceDocuments* documents, SourceBucket* bucket)
        : documents_(documents), bucket_(bucket) {}

    s3client::Outcome<> versioning() {
        if (body("versioning") == nullptr) return {};
        const pugi::xml_node root = root_of("versioning", "VersioningConfiguration");
        const std::string_view status = root.child_value("Status");
        if (!root || (!status.empty() && status != "Enabled" && status != "Suspended")) {
            return std::unexpected(s3client::Failure{
                .message = "the answer does not say whether the bucket has versions: is this the "
                           "address of an S3 API?",
                .is_unusable = true});
        }
        if (status == "Enabled") bucket_->versioning = proto::VERSIONING_ENABLED;
        if (status == "Suspended") bucket_->versioning = proto::VERSIONING_SUSPENDED;
        if (!root.child("ExcludedPrefixes").empty() || is_true(root, "ExcludeFolders"))
            lose("versioning: excluded prefixes and folders. Here all keys get versions");
        if (std::string_view(root.child_value("MfaDelete")) == "Enabled")
            lose("versioning: MFA delete");
        return {};
    }

    void lifecycle() {
        proto::BucketSetting setting;
        proto::Lifecycle& all = *setting.mutable_lifecycle();
        const pugi::xml_node root = root_of("lifecycle", "LifecycleConfiguration");
        if (!root && body("lifecycle") != nullptr) lose("lifecycle: the answer cannot be read");
        for (int number = 0; const pugi::xml_node rule : root.children("Rule")) {
            if (++number > kMaxRules) {
                lose(fmt::format("lifecycle: all rules after the first {}", kMaxRules));
                break;
            }
            std::string id = rule.child_value("ID");
            if (id.empty()) id = fmt::format("imported-{}", number);
            const std::string about = fmt::format("lifecycle rule `{}`", fit_for_report(id));
            if (!trim_rule(rule, about)) continue;
            std::ostringstream xml;
            rule.print(xml, "", pugi::format_raw);
            auto one = s3::ops::parse_lifecycle("<LifecycleConfiguration>" + xml.str() +
                                                "</LifecycleConfiguration>");
            if (!is_read(one, about) || one->rules().empty()) continue;
            one->mutable_rules(0)->set_id(id);
            *all.add_rules() = one->rules(0);
        }
        if (all.rules().empty()) return;
        all.set_smallest_transition("all_storage_classes_128K");
        if (meta::is_valid(all)) {
            bucket_->settings.push_back(std::move(setting));
        } else {
            lose("lifecycle: the rules are not valid here");
        }
    }

    void plain_settings() {
        if (const std::string* const xml = body("encryption")) {
            const auto read = s3::ops::parse_bucket_encryption(*xml);
            if (is_read(read, "encryption")) *add().mutable_encryption() = *read;
        }
        if (const std::string* const xml = body("cors")) {
            const auto read = s3::ops::parse_cors(*xml);
            if (is_read(read, "cors")) *add().mutable_cors() = *read;
        }
        if (const std::string* const xml = body("tagging")) {
            const auto read = s3::ops::parse_tag_xml(*xml, s3::ops::kMaxBucketTags);
            if (is_read(read, "tags") && !read->empty())
                *add().mutable_tags()->mutable_tags() = *read;
        }
    }

    void policy() {
        const std::string* const json = body("policy");
        if (json == nullptr) return;
        NarrowedPolicy narrowed = narrow_bucket_policy(*json, bucket_->name);
        for (const std::string& loss : narrowed.losses) lose("policy: " + loss);
        const auto parsed = access::parse_policy(narrowed.document, access::PolicyKind::kBucket);
        if (parsed && access::is_public(*parsed) && may_block_public_access()) {
            lose(
                "policy: what it allows. It is public, and the source blocks public access or "
                "does not say if it does");
            narrowed.document = denials_in(narrowed.document);
        }
        if (narrowed.document.empty()) return;
        if (!denials_in(narrowed.document).empty()) {
            bucket_->findings.push_back(finding_about_bucket(
                proto::Finding::NOTE, bucket_->name,
                "policy: here a Deny also holds for users who sign, and for older versions"));
        }
        add().mutable_policy()->set_document(std::move(narrowed.document));
    }

    void without_counterpart() {
        if (!root_of("notification", "NotificationConfiguration")
                 .first_child()
                 .first_child()
                 .empty())
            lose("notifications: their targets are the source's. Add a webhook, and set them anew");
        if (!root_of("replication", "ReplicationConfiguration").child("Rule").empty())
            lose("replication: its targets are the source's. Add a remote, and set it anew");
        if (!root_of("website", "WebsiteConfiguration").empty())
            lose("website: Hamster serves none");
        const pugi::xml_node acl = root_of("acl", "AccessControlPolicy");
        const std::string_view owner = acl.child("Owner").child_value("ID");
        for (const pugi::xml_node grant : acl.child("AccessControlList").children("Grant")) {
            const pugi::xml_node who = grant.child("Grantee");
            const std::string_view id = who.child_value("ID");
            if (!who.child("URI") && !who.child("EmailAddress") && (id.empty() || id == owner))
                continue;
            lose("ACL: grants to others than the owner. Write a bucket policy for them");
            break;
        }
    }

  private:
    static constexpr int kMaxRules = 1000;  // S3

    static bool is_true(const pugi::xml_node& parent, const char* name) {
        return std::string_view(parent.child_value(name)) == "true";
    }

    [[nodiscard]] const std::string* body(const std::string& name) const {
        const auto found = documents_->bodies.find(name);
        return found == documents_->bodies.end() ? nullptr : &found->second;
    }

    // It lasts until the next call. A prefix of blanks must not become an empty one.
    pugi::xml_node root_of(const std::string& name, const char* root) {
        const std::string* const xml = body(name);
        if (xml == nullptr ||
            !document_.load_buffer(xml->data(), xml->size(),
                                   pugi::parse_default | pugi::parse_ws_pcdata_single,
                                   pugi::encoding_utf8)) {
            return {};
        }
        return document_.child(root);
    }

    proto::BucketSetting& add() { return bucket_->settings.emplace_back(); }

    void lose(std::string text) {
        bucket_->findings.push_back(
            finding_about_bucket(proto::Finding::NOT_KEPT, bucket_->name, std::move(text)));
    }

    template <class T>
    bool is_read(const s3::S3Result<T>& read, std::string_view about) {
        if (read) return true;
        const std::string& why = read.error().message;
        lose(fmt::format("{}: {}", about, why.empty() ? "not valid here" : fit_for_report(why)));
        return false;
    }

    // Takes out actions only, and never a part of the filter. False: no action is left.
    bool trim_rule(pugi::xml_node rule, std::string_view about) {
        for (const char* const action : {"Transition", "NoncurrentVersionTransition",
                                         "DelMarkerExpiration", "AllVersionsExpiration"}) {
            if (!rule.child(action).empty()) lose(fmt::format("{}: {}", about, action));
            while (!rule.child(action).empty()) rule.remove_child(action);
        }
        pugi::xml_node expiration = rule.child("Expiration");
        if (is_true(expiration, "ExpiredObjectAllVersions"))
            lose(fmt::format("{}: ExpiredObjectAllVersions. Older versions stay", about));
        expiration.remove_child("ExpiredObjectAllVersions");
        // With an age, lone markers go anyway.
        if (!expiration.child("Days").empty() || !expiration.child("Date").empty())
            expiration.remove_child("ExpiredObjectDeleteMarker");
        if (!expiration.first_child()) rule.remove_child("Expiration");
        if (!rule.child("Filter").empty() && !rule.child("Prefix").first_child())
            rule.remove_child("Prefix");
        if (!rule.child("Filter") && !rule.child("Prefix")) rule.append_child("Filter");
        return !rule.child("Expiration").empty() ||
               !rule.child("NoncurrentVersionExpiration").empty() ||
               !rule.child("AbortIncompleteMultipartUpload").empty();
    }

    [[nodiscard]] bool may_block_public_access() const {
        const std::string* const xml = body("publicAccessBlock");
        if (xml == nullptr) return documents_->refused.contains("publicAccessBlock");
        const auto block = s3::ops::parse_public_access(*xml);
        return !block || block->blocks_policy() || block->restricts_bucket();
    }

    const SourceDocuments* documents_;
    SourceBucket* bucket_;
    pugi::xml_document document_;
};

}  // namespace

s3client::Outcome<> take_source_documents(const SourceDocuments& documents, SourceBucket* bucket) {
    SourceSettingsReader reader(&documents, bucket);
    TRY(reader.versioning());
    reader.lifecycle();
    reader.plain_settings();
    reader.policy();
    reader.without_counterpart();
    return {};
}

proto::Finding finding_about_bucket(proto::Finding::Kind kind, const std::string& bucket,
                                    std::string text) {
    proto::Finding finding;
    finding.set_kind(kind);
    finding.set_bucket(bucket);
    finding.set_text(std::move(text));
    return finding;
}

}  // namespace hamster::transfer
