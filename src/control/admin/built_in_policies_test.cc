// What docs/guides/access.md says of each built-in policy, held against every row of the tables of
// operations. A row is judged by what it does, not by the name of its permission.
#include "s3/auth/built_in_policies.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "access/empty_request_context.h"
#include "access/evaluate.h"
#include "admin/operation.h"
#include "iam/operations.h"
#include "s3/auth/principals.h"
#include "s3/front/operations.h"

namespace hamster::admin::built_in_policies_test {
namespace {

enum Deed : unsigned {
    kReadsObjects = 1U << 0,  // or their names
    kReadsSettings = 1U << 1,
    kUploads = 1U << 2,
    kChangesS3 = 1U << 3,
    kReadsIam = 1U << 4,
    kChangesIam = 1U << 5,
    kGetsSessions = 1U << 6,
    kReadsCluster = 1U << 7,
    kRunsCluster = 1U << 8,
    kFetches = 1U << 9,  // without listing objects
    kSends = 1U << 10,   // without looking at an upload, or ending it early
};
constexpr unsigned kAllOfS3 = kReadsObjects | kReadsSettings | kUploads | kChangesS3;
constexpr unsigned kAllButAdmin = kAllOfS3 | kReadsIam | kChangesIam | kGetsSessions;

const std::map<std::string, unsigned> kPromised{
    {"readonly", kReadsObjects | kReadsSettings},
    {"AmazonS3ReadOnlyAccess", kReadsObjects | kReadsSettings},
    {"writeonly", kUploads},
    {"MinIOReadOnly", kFetches},
    {"MinIOWriteOnly", kSends},
    {"readwrite", kAllOfS3},
    {"AmazonS3FullAccess", kAllOfS3},
    {"IAMReadOnlyAccess", kReadsIam},
    {"IAMFullAccess", kReadsIam | kChangesIam},
    {"consoleAdmin", kAllButAdmin},
    {"AdministratorAccess", kAllButAdmin},
    {"operator", kRunsCluster},
    {"auditor", kReadsSettings | kReadsIam | kReadsCluster},
};

unsigned deeds_of(const s3::Operation& row) {
    const s3::Route& route = row.route;
    if (row.name == "GetReplicaGreeting") return kChangesS3;  // the first step of replication
    if (row.name == "ListParts") return kReadsObjects | kUploads;
    if (route.method != "GET" && route.method != "HEAD") {
        const bool uploads = row.has(s3::Traits::kDescribesObject | s3::Traits::kContinuesUpload);
        if (uploads && row.name != "AbortMultipartUpload") return kUploads | kSends;
        return row.name == "AbortMultipartUpload" ? kUploads : kChangesS3;
    }
    const bool is_setting = route.level == s3::Level::kBucket && route.method == "GET" &&
                            row.work == s3::Work::kControl && route.variant != s3::Variant::kEvents;
    const std::set<std::string_view> fetching{"ListBuckets", "GetBucketLocation", "GetObject",
                                              "HeadObject"};
    return (is_setting || row.name == "ListBuckets" ? kReadsSettings : kReadsObjects) |
           (fetching.contains(row.name) ? kFetches : 0U);
}

// The operator makes only these changes, and reads all but these things.
const std::set<std::string_view> kOperatorChanges{
    "StartScrub",  "AcceptDisk",      "TransferLeadership", "RemoveNode", "DrainNode",
    "UndrainNode", "Optimize",        "SetProfile",         "SetQuota",   "ClearQuota",
    "TestWebhook", "CreateMasterKey", "RotateMasterKey",    "RotateCa",   "AddDisk",
    "ReplaceDisk", "DrainDisk",       "UndrainDisk",        "RemoveDisk", "RunBackup",
    "TestAlert"};
const std::set<std::string_view> kHiddenFromOperator{
    "admin:GetRestore",      "admin:ReadEvents",   "admin:SearchAudit",
    "admin:GetImport",       "admin:ListOnlyHere", "admin:ListSiteAllowances",
    "admin:ListSiteConsent", "admin:ListUsers",    "admin:ListPolicies",
    "admin:TestPolicies",    "admin:ListGroups",   "admin:ListProviders",
    "admin:TraceRequests",   "admin:ListBuckets"};

unsigned deeds_of(const Operation& row) {
    if (row.has(kControlSocketOnly)) return 0;
    if (row.name == "ExportDeclaration") return 0;  // it needs all admin actions
    if (row.has(kAuditedChange)) return kOperatorChanges.contains(row.name) ? kRunsCluster : 0U;
    return kReadsCluster | (kHiddenFromOperator.contains(row.permission) ? 0U : kRunsCluster);
}

void expect_as_promised(std::string_view operation, std::string_view action, unsigned deeds) {
    for (const proto::Entity& policy : s3::built_in_policies()) {
        const auto parsed =
            access::parse_policy(s3::document_of(policy), access::PolicyKind::kIdentity).value();
        const access::AttachedPolicy attached{&parsed, policy.name()};
        const access::EmptyRequestContext facts;
        access::EvaluationRequest question;
        question.who.kind = access::Caller::Kind::kUser;
        question.who.account = s3::kAccount;
        question.action = action;
        question.resource = action.starts_with("s3:") ? "arn:aws:s3:::bucket/key" : "*";
        question.facts = &facts;
        question.identity_policies = {&attached, 1};
        EXPECT_EQ(access::evaluate(question).allowed, (kPromised.at(policy.name()) & deeds) != 0)
            << policy.name() << ": " << operation << " needs " << action;
    }
}

TEST(BuiltInPolicies, GiveOfS3WhatTheManualSays) {
    for (const s3::Operation& row : s3::all_operations()) {
        expect_as_promised(row.name, row.permissions.needed(false), deeds_of(row));
        expect_as_promised(row.name, row.permissions.needed(true), deeds_of(row));
    }
}

TEST(BuiltInPolicies, GiveOfIamAndStsWhatTheManualSays) {
    for (const iam::Operation& row : iam::all_operations()) {
        const std::string action = (row.is_of_sts() ? "sts:" : "iam:") + std::string(row.name);
        const Deed of_iam = row.only_reads() ? kReadsIam : kChangesIam;
        expect_as_promised(row.name, action, row.is_of_sts() ? kGetsSessions : of_iam);
    }
}

TEST(BuiltInPolicies, GiveOfTheAdminApiWhatTheManualSays) {
    for (const Operation& row : operations()) {
        expect_as_promised(row.name, row.permission, deeds_of(row));
    }
}

}  // namespace
}  // namespace hamster::admin::built_in_policies_test
