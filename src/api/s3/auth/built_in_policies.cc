#include "s3/auth/built_in_policies.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/assert.h"
#include "crypto/digest.h"
#include "s3/auth/principals.h"

namespace hamster::s3 {

namespace {

std::string document_for(std::string_view effect, std::string_view actions) {
    return fmt::format(R"({{"Version": "2012-10-17", "Statement": [
  {{"Effect": "{}", "Action": [{}], "Resource": "*"}}]}})",
                       effect, actions);
}

proto::Entity allowing(std::string_view name, std::string_view actions) {
    proto::Entity policy;
    policy.set_kind(proto::Entity::POLICY);
    policy.set_id(crypto::sha256(base::as_bytes(name)).substr(0, 16));
    policy.set_name(std::string(name));
    policy.set_path("/");
    policy.set_default_version(1);
    policy.add_versions()->set_number(1);
    policy.mutable_versions(0)->set_document(document_for("Allow", actions));
    return policy;
}

access::Policy of_everything(std::string_view effect) {
    auto parsed =
        access::parse_policy(document_for(effect, R"("*")"), access::PolicyKind::kIdentity);
    HAMSTER_ASSERT(parsed.has_value(), effect);
    return std::move(*parsed);
}

// Nothing that leads to objects, or to more rights: no users, settings or join tokens. And no new
// cluster secret: only somebody with a shell on a node can make its safe copy.
constexpr std::string_view kOfOperator = R"(
    "admin:GetStatus", "admin:GetMetrics", "admin:GetSettings", "admin:StartScrub",
    "admin:AcceptDisk", "admin:CanStopNode", "admin:TransferLeadership", "admin:DrainNode",
    "admin:UndrainNode", "admin:RemoveNode", "admin:Optimize", "admin:SetProfile",
    "admin:ListUnsafeObjects", "admin:ListLosses", "admin:GetRetentionReport",
    "admin:GetBucketHold", "admin:ListUsage", "admin:ListQuotas", "admin:SetQuota",
    "admin:ClearQuota", "admin:ListMasterKeys", "admin:CreateMasterKey", "admin:RotateMasterKey",
    "admin:ListWebhooks", "admin:TestWebhook", "admin:ListRemotes", "admin:GetReplication",
    "admin:RotateCa", "admin:GetRotation", "admin:GetAuditExport", "admin:ListJobs",
    "admin:GetReport", "admin:GetSite", "admin:ListDisks", "admin:AddDisk", "admin:ReplaceDisk",
    "admin:DrainDisk", "admin:UndrainDisk", "admin:RemoveDisk", "admin:GetCompression",
    "admin:GetProtection", "admin:ListBackups", "admin:RunBackup", "admin:ListAlerts",
    "admin:TestAlert")";
constexpr std::string_view kOfAuditor = R"(
    "admin:Get*", "admin:List*", "admin:CanStopNode", "admin:TestPolicies",
    "admin:ReadEvents", "admin:SearchAudit", "admin:TraceRequests",
    "iam:Get*", "iam:List*", "s3:ListAllMyBuckets", "s3:GetBucket*", "s3:Get*Configuration")";
constexpr std::string_view kArnOfBuiltIn = "arn:aws:iam::aws:policy/";

}  // namespace

const std::vector<proto::Entity>& built_in_policies() {
    static const std::vector<proto::Entity> all{
        allowing("readonly", R"("s3:Get*", "s3:List*")"),
        allowing("readwrite", R"("s3:*")"),
        allowing("writeonly",
                 R"("s3:PutObject", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts")"),
        allowing("consoleAdmin", R"("*")"),
        allowing("AdministratorAccess", R"("*")"),
        allowing("AmazonS3FullAccess", R"("s3:*")"),
        allowing("AmazonS3ReadOnlyAccess", R"("s3:Get*", "s3:List*")"),
        allowing("IAMFullAccess", R"("iam:*")"),
        allowing("IAMReadOnlyAccess", R"("iam:Get*", "iam:List*")"),
        allowing("operator", kOfOperator),
        allowing("auditor", kOfAuditor),
        allowing(
            "MinIOReadOnly",
            R"("s3:GetBucketLocation", "s3:GetObject", "s3:GetObjectVersion", "s3:ListAllMyBuckets")"),
        allowing("MinIOWriteOnly", R"("s3:PutObject")"),
    };
    return all;
}

bool is_built_in(const proto::Entity& entity) {
    return std::ranges::any_of(built_in_policies(), [&](const proto::Entity& policy) {
        return policy.id() == entity.id();
    });
}

bool is_arn_of_built_in(std::string_view arn) { return arn.starts_with(kArnOfBuiltIn); }

bool is_arn_of_admin_policy(std::string_view arn) {
    if (!is_arn_of_built_in(arn)) return false;
    arn.remove_prefix(kArnOfBuiltIn.size());
    return arn == "operator" || arn == "auditor";
}

bool yields_its_name(const proto::Entity& built_in) {
    const std::string arn = arn_of(built_in);
    return is_arn_of_admin_policy(arn) || arn.contains("/MinIO");
}

const proto::Entity* built_in_for_minio(std::string_view name) {
    if (name == "readonly") name = "MinIOReadOnly";
    if (name == "writeonly") name = "MinIOWriteOnly";
    const auto found = std::ranges::find(built_in_policies(), name, &proto::Entity::name);
    return found == built_in_policies().end() ? nullptr : &*found;
}

Result<std::optional<proto::Entity>> policy_by_arn(const meta::View& view, std::string_view arn) {
    for (const proto::Entity& policy : built_in_policies()) {
        if (arn_of(policy) == arn) return policy;
    }
    return entity_by_arn(view, proto::Entity::POLICY, arn);
}

std::string_view document_of(const proto::Entity& policy) {
    for (const auto& version : policy.versions()) {
        if (version.number() == policy.default_version()) return version.document();
    }
    return {};
}

const access::Policy& allow_all() {
    static const access::Policy policy = of_everything("Allow");
    return policy;
}

const access::Policy& deny_all() {
    static const access::Policy policy = of_everything("Deny");
    return policy;
}

}  // namespace hamster::s3
