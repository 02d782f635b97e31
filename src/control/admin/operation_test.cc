// Walks the table of operations, and through it the fields of every request and answer.
#include "admin/operation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "access/bounds.h"
#include "s3/auth/built_in_policies.h"

namespace hamster::admin::operation_test {
namespace {

using Names = std::set<std::string>;

// Calls `visit` for each field, also of the messages inside.
void walk(const Type& type, const std::function<void(const Field&)>& visit) {
    if (type.element != nullptr) walk(*type.element, visit);
    if (type.kind != Type::Kind::kMessage) return;
    for (const Field& field : type.fields()) {
        visit(field);
        walk(*field.type, visit);
    }
}

// OPERATION.FIELD
Names fields_with(unsigned rule) {
    Names found;
    for (const Operation& operation : operations()) {
        const auto check_field = [&](const Field& field) {
            if ((field.rules & rule) == 0) return;
            found.insert(fmt::format("{}.{}", operation.name, field.name));
        };
        walk(*operation.request, check_field);
        walk(*operation.answer, check_field);
    }
    return found;
}

TEST(Operations, NamesRoutesAndHandlersAreUnique) {
    for (const Operation& operation : operations()) {
        EXPECT_EQ(std::ranges::count(operations(), operation.name, &Operation::name), 1);
        EXPECT_EQ(operation_at(operation.path), &operation) << operation.name;
        EXPECT_EQ(&operation_with(operation.handler), &operation) << operation.name;
    }
}

TEST(Operations, EachHasARouteAndAPermission) {
    for (const Operation& operation : operations()) {
        SCOPED_TRACE(operation.name);
        EXPECT_TRUE(operation.path.starts_with("/v1/"));
        ASSERT_TRUE(operation.permission.starts_with("admin:"));
        const std::string action = operation.permission.substr(6);
        EXPECT_FALSE(action.empty());
        EXPECT_TRUE(std::ranges::all_of(action, [](char c) { return std::isalpha(c) != 0; }));
        if (operation.method == "POST") continue;
        EXPECT_EQ(operation.method, "GET");
        EXPECT_FALSE(operation.has(kAuditedChange));
        EXPECT_EQ(operation.request, type_of<Nothing>());
    }
}

TEST(Operations, OnlyAWholePathFindsOne) {
    for (const char* path : {"", "/v1/", "/v1/cluster", "/v1/keys/", "/v1/status/", "/v1/Status",
                             "/v1/keys/revoke-all", "/v1/master-keys/erase"}) {
        EXPECT_EQ(operation_at(path), nullptr) << path;
    }
}

TEST(Operations, WhatCanLoseDataOrShortenALockStaysWithTheSocket) {
    Names found = fields_with(kSetOnlyByControlSocket);
    for (const Operation& operation : operations()) {
        if (operation.has(kControlSocketOnly)) found.emplace(operation.name);
    }
    EXPECT_EQ(found, (Names{"AcceptLoss",
                            "AcceptTime",
                            "BeginPutBack",
                            "GetBackup",
                            "NoteBackupKept",
                            "AddBackup",
                            "SetBackup",
                            "RemoveBackup",
                            "PrepareBackup",
                            "VerifyBackup",
                            "ListBackupSnapshots.from",
                            "StopBackup",
                            "ForgetBackupSnapshots",
                            "ForgetBackupRepository",
                            "PutBackPiece",
                            "ReleaseBucket",
                            "RemoveNode.lost",
                            "RotateMasterKey.lost",
                            "AddDisk.same_device",
                            "ReplaceDisk.same_device",
                            "RemoveDisk.lost",
                            "EraseVersions",
                            "SetProtection.at_once",
                            "StartBackup",
                            "ResolveHistory",
                            "ResetDates",
                            "BeginBackupRestore",
                            "GetBackupRestore",
                            "CancelBackupRestore",
                            "SearchBackup"}));
}

// Only there is the rule looked for.
TEST(Operations, WhatNeedsTheSocketIsAFieldOfTheRequestItself) {
    Names found;
    for (const Operation& operation : operations()) {
        for (const Field& field : operation.request->fields()) {
            if ((field.rules & kSetOnlyByControlSocket) == 0) continue;
            found.insert(fmt::format("{}.{}", operation.name, field.name));
        }
    }
    EXPECT_EQ(found, fields_with(kSetOnlyByControlSocket));
}

// Of the operations that have none of these traits.
Names actions_without(unsigned traits) {
    Names found;
    for (const Operation& operation : operations()) {
        if (!operation.has(traits)) found.emplace(operation.permission);
    }
    return found;
}

Names actions_of_built_in(std::string_view name) {
    const auto policy = std::ranges::find(s3::built_in_policies(), name, &proto::Entity::name);
    const auto parsed =
        access::parse_policy(s3::document_of(*policy), access::PolicyKind::kIdentity);
    const access::AdminActions given = access::admin_actions_at_most(parsed.value());
    Names found;
    for (std::size_t i = 0; i < access::admin_actions().size(); ++i) {
        if (given[i]) found.emplace(access::admin_actions()[i]);
    }
    return found;
}

TEST(Operations, PoliciesKnowTheirActions) {
    const Names known(access::admin_actions().begin(), access::admin_actions().end());
    EXPECT_EQ(known, actions_without(kControlSocketOnly)) << "run `make reference`";
}

TEST(Operations, TheAuditorReadsAllAndChangesNothing) {
    Names reads = actions_without(kControlSocketOnly | kAuditedChange);
    // It shows the settings of all buckets, which this released policy never could read.
    EXPECT_EQ(reads.erase("admin:ExportDeclaration"), 1U);
    EXPECT_EQ(actions_of_built_in("auditor"), reads);
    for (const Operation& operation : operations()) {
        if (!operation.has(kAuditedChange)) continue;
        EXPECT_FALSE(actions_of_built_in("auditor").contains(std::string(operation.permission)));
    }
}

TEST(Operations, NoOtherBuiltInPolicyHasAnAdminAction) {
    for (const proto::Entity& policy : s3::built_in_policies()) {
        const bool has_any = policy.name() == "operator" || policy.name() == "auditor";
        EXPECT_EQ(!actions_of_built_in(policy.name()).empty(), has_any) << policy.name();
    }
}

TEST(Operations, SecretsAreMarked) {
    EXPECT_EQ(fields_with(kSecret), (Names{"BeginPutBack.sse_c_key",
                                           "BeginImport.url",
                                           "BeginImport.secret_access_key",
                                           "BeginImport.ca",
                                           "BeginImport.session_token",
                                           "AddRemote.session_token",
                                           "SetRemote.session_token",
                                           "CreateJoinToken.token",
                                           "CreateKey.secret_access_key",
                                           "CreateKeyWithPair.secret_access_key",
                                           "CreateLimitedKey.secret_access_key",
                                           "CreateUser.secret_access_key",
                                           "CreateUserWithPair.secret_access_key",
                                           "Apply.text",
                                           "Apply.secrets",
                                           "Apply.lines",
                                           "Apply.not_named",
                                           "ImportUsers.file",
                                           "ImportUsers.url",
                                           "BeginBackupRestore.from",
                                           "BeginBackupRestore.password",
                                           "BeginBackupRestore.session_token",
                                           "BeginBackupRestore.secret_access_key",
                                           "BeginBackupRestore.ca",
                                           "SearchBackup.from",
                                           "SearchBackup.password",
                                           "SearchBackup.session_token",
                                           "SearchBackup.secret_access_key",
                                           "SearchBackup.ca",
                                           "SetAuditExport.secret_access_key",
                                           "SetAuditExport.session_token",
                                           "SetAuditExport.ca",
                                           "PutProvider.client_secret",
                                           "PutProvider.keys",
                                           "PairSite.url",
                                           "PairSite.ca",
                                           "PairSite.token",
                                           "SetSite.url",
                                           "SetSite.ca",
                                           "SetSite.token",
                                           "PromoteSite.url",
                                           "PromoteSite.ca",
                                           "PromoteSite.token",
                                           "AddRemote.url",
                                           "AddRemote.secret_access_key",
                                           "AddRemote.ca",
                                           "SetRemote.url",
                                           "SetRemote.secret_access_key",
                                           "SetRemote.ca",
                                           "AcceptReplicas.secret_access_key",
                                           "AddBackup.to",
                                           "AddBackup.password",
                                           "AddBackup.session_token",
                                           "AddBackup.secret_access_key",
                                           "AddBackup.ca",
                                           "SetBackup.to",
                                           "SetBackup.password",
                                           "SetBackup.session_token",
                                           "SetBackup.secret_access_key",
                                           "SetBackup.ca",
                                           "PrepareBackup.password",
                                           "ListBackupSnapshots.from",
                                           "ListBackupSnapshots.password",
                                           "ListBackupSnapshots.session_token",
                                           "ListBackupSnapshots.secret_access_key",
                                           "ListBackupSnapshots.ca",
                                           "PutAlert.url",
                                           "PutAlert.ca",
                                           "AddWebhook.url",
                                           "AddWebhook.token",
                                           "AddWebhook.signing_secret",
                                           "AddWebhook.ca",
                                           "ChangeWebhook.url",
                                           "ChangeWebhook.token",
                                           "ChangeWebhook.signing_secret",
                                           "ChangeWebhook.ca",
                                           "TestWebhook.body"}));
}

// A line of a list that was copied and not finished.
TEST(Operations, NoMessageNamesAFieldOrAMemberTwice) {
    const auto check = [](const Type& outer) {
        const Type* type = &outer;
        while (type->element != nullptr) type = type->element;
        if (type->kind != Type::Kind::kMessage) return;
        const Fields fields = type->fields();
        for (const Field& field : fields) {
            EXPECT_EQ(std::ranges::count(fields, field.value, &Field::value), 1) << field.name;
            if (field.name.empty()) continue;
            EXPECT_EQ(std::ranges::count(fields, field.name, &Field::name), 1) << field.name;
        }
    };
    for (const Operation& operation : operations()) {
        SCOPED_TRACE(operation.name);
        for (const Type* type : {operation.request, operation.answer}) {
            check(*type);
            walk(*type, [&check](const Field& field) { check(*field.type); });
        }
    }
}

}  // namespace
}  // namespace hamster::admin::operation_test
