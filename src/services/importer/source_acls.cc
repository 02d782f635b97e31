#include "importer/source_acls.h"

#include <utility>

#include "importer/source_settings.h"

namespace hamster::importer {

using runtime::Task;

Task<bool> may_have_acls(ImportRun* run, std::string bucket, std::string source_kind) {
    if (source_kind == "MinIO" || source_kind == "Garage" || run->reads_copy_of(bucket))
        co_return false;
    s3client::Call call{.bucket = std::move(bucket), .max_answer_bytes = 256U << 10U};
    call.query.push_back({"ownershipControls", "", false});
    const auto answer = co_await run->source()->ask(std::move(call));
    co_return !answer || !answer->body.contains("<ObjectOwnership>BucketOwnerEnforced<");
}

Task<s3client::Outcome<std::string>> loss_of_acl(ImportRun* run, s3client::VersionName name) {
    s3client::Call call{.bucket = name.bucket, .key = name.key, .max_answer_bytes = 256U << 10U};
    call.query.push_back({"acl", "", false});
    if (!name.id.empty()) call.query.push_back({"versionId", name.id, true});
    const auto answer = co_await run->source()->ask(std::move(call));
    if (answer) {
        if (!acl_grants_to_others(answer->body)) co_return std::string();
        co_return "ACL: grants to others than the owner. More objects may have them. Write a bucket policy for them";
    }
    const s3client::Failure& failure = answer.error();
    if (failure.is_unsupported() || failure.is_unusable || failure.status == 404)
        co_return std::string();
    if (failure.is_transient() || failure.is_key_refused()) co_return std::unexpected(failure);
    co_return "ACL: it cannot be read, and what it may grant is not kept. The key of the source needs s3:GetObjectAcl and s3:GetObjectVersionAcl: " + failure.text();
}

}  // namespace hamster::importer
