#include "cli/minio/default_buckets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <utility>

#include "access/public.h"
#include "base/log.h"
#include "cli/minio/variables.h"
#include "cli/text/shown_text.h"
#include "declaration/declaration.h"
#include "s3/front/bucket_name.h"

namespace hamster::cli::minio {

namespace {

std::string anonymous_policy(const std::string& bucket, bool reads, bool writes) {
    const auto statement = [](const std::string& actions, const std::string& resource) {
        return fmt::format(R"({{"Effect":"Allow","Principal":{{"AWS":["*"]}},"Action":["s3:{}"],)"
                           R"("Resource":["arn:aws:s3:::{}"]}})",
                           fmt::join(items_of(actions, " "), R"(","s3:)"), resource);
    };
    const std::string on_bucket = fmt::format("GetBucketLocation {} {}", reads ? "ListBucket" : "",
                                              writes ? "ListBucketMultipartUploads" : "");
    const std::string on_objects = fmt::format(
        "{} {}", reads ? "GetObject" : "",
        writes ? "AbortMultipartUpload DeleteObject ListMultipartUploadParts PutObject" : "");
    return fmt::format(R"({{"Version":"2012-10-17","Statement":[{},{}]}})",
                       statement(on_bucket, bucket), statement(on_objects, bucket + "/*"));
}

Result<declaration::DeclaredBucket> default_bucket(const std::string& item) {
    declaration::DeclaredBucket bucket{.name = item.substr(0, item.find(':'))};
    const std::string word = item.substr(std::min(bucket.name.size() + 1, item.size()));
    const bool reads = word == "public" || word == "download";
    const bool writes = word == "public" || word == "upload";
    const bool is_private = word.empty() || word == "none" || word == "private";
    if (!s3::is_valid_new_bucket_name(bucket.name) || (!reads && !writes && !is_private)) {
        return fail(
            Code::kInvalid,
            fmt::format("MINIO_DEFAULT_BUCKETS: '{}' must be 3 to 63 small letters, digits, "
                        "'.' or '-', and may end with :download, :upload, :public or :none",
                        escape_for_display(item)));
    }
    if (is_private) return bucket;
    bucket.settings[proto::BucketSetting::kPolicy].value.mutable_policy()->set_document(
        anonymous_policy(bucket.name, reads, writes));
    proto::PublicAccess* const access =
        bucket.settings[proto::BucketSetting::kPublicAccess].value.mutable_public_access();
    access->set_blocks_acls(true);
    access->set_ignores_acls(true);
    return bucket;
}

Result<void> warn_if_other(const meta::View& view, const proto::Bucket& bucket,
                           const declaration::DeclaredBucket& wanted) {
    const auto id = base::BucketId::from_bytes(bucket.bucket_id()).value_or(base::BucketId());
    TRY_ASSIGN(const auto policy, view.setting(id, proto::BucketSetting::kPolicy));
    if (wanted.settings.empty()) {
        if (!policy) return {};
        const auto parsed =
            access::parse_policy(policy->policy().document(), access::PolicyKind::kBucket);
        if (!parsed || !access::is_public(*parsed)) return {};
    } else if (policy) {
        const auto& own = wanted.settings.at(proto::BucketSetting::kPolicy).value;
        if (policy->policy().document() == own.policy().document()) return {};
    }
    LOG_WARN("cli",
             "MINIO_DEFAULT_BUCKETS: {} exists already, so it {}. `mc anonymous set` changes who "
             "may use it",
             bucket.name(), policy ? "keeps its policy" : "is not made public");
    return {};
}

}  // namespace

Result<node::Declared> default_buckets(const std::string& list) {
    std::vector<declaration::DeclaredBucket> buckets;
    std::set<std::string> names;
    for (const std::string& item : items_of(list, ",; \t\n")) {
        TRY_ASSIGN(declaration::DeclaredBucket bucket, default_bucket(item));
        if (names.insert(bucket.name).second) buckets.push_back(std::move(bucket));
    }
    // A try that fails may have made a bucket, but not its policy.
    const auto missed = std::make_shared<std::set<std::string>>();
    const auto make =
        [buckets, missed](
            const meta::View& view) -> Result<std::shared_ptr<const declaration::Declaration>> {
        auto declaration = std::make_shared<declaration::Declaration>();
        for (const declaration::DeclaredBucket& bucket : buckets) {
            TRY_ASSIGN(const auto found, view.bucket(bucket.name));
            if (!found) missed->insert(bucket.name);
            if (missed->contains(bucket.name)) {
                declaration->buckets.push_back(bucket);
            } else if (found) {
                TRY(warn_if_other(view, *found, bucket));
            }
        }
        return declaration->buckets.empty() ? nullptr : declaration;
    };
    return node::Declared{.source = "MINIO_DEFAULT_BUCKETS", .make = make, .fingerprint = list};
}

}  // namespace hamster::cli::minio
