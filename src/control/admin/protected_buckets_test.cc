// Makes the author of a new admin operation decide what it may do while a bucket is protected.
#include <gtest/gtest.h>

#include <set>
#include <sstream>
#include <string>

#include "admin/operation.h"

namespace hamster::admin::protected_buckets_test {
namespace {

// meta/apply/shell_only.cc refuses those of their commands that give a node or a second site, or
// lessen redundancy.
constexpr const char* kGuardedByApply =
    "CreateJoinToken PairSite SetProfile Optimize SetEncryption DrainNode DrainDisk RemoveNode "
    "RemoveDisk SetSite PromoteSite";

// They can remove versions or change a window, but only by commands that the window judges.
constexpr const char* kGuardedByWindow =
    "SetProtection SetSetting Apply DeleteBucket BeginRestore StopRestore BeginImport "
    "WakeLifecycle AcceptReplicas MendReplication AllowAtSite DecideSiteConsent";

constexpr const char* kHarmless =
    // A key can name only a prepared path, and a replaced disk stays until its shards are moved.
    "AddDisk ReplaceDisk AcceptDisk UndrainDisk UndrainNode StartScrub TransferLeadership "
    "ConfirmMove "
    // The nodes choose new keys and show them to nobody. A version of a master key stays while it
    // seals anything, and a disabled key can be enabled again.
    "RotateSecret RotateCa CreateMasterKey RotateMasterKey DisableMasterKey EnableMasterKey "
    // They can stop copies or make this site read-only, but let nobody delete here.
    "UnpairSite HandOverSite LeaveOutOfSite AddReplication RemoveReplication "
    "SkipReplication AddRemote SetRemote DeleteRemote LimitImport StopImport "
    // No right that they can give or take is more than root has.
    "CreateUser CreateUserWithPair DisableUser EnableUser DeleteUser ImportUsers CreateKey "
    "CreateKeyWithPair CreateLimitedKey RenameKey RevokeKey RevokeKeyWithMade PutPolicy "
    "DeletePolicy AttachPolicy DetachPolicy CreateGroup DeleteGroup AddToGroup RemoveFromGroup "
    "PutProvider DeleteProvider RevokeJoinToken "
    // They touch no stored version.
    "CreateBucket Publish SetQuota ClearQuota SetCompression SetAuditExport StopAuditExport "
    "SetExpectedWrite "
    "SetAuditReads AddWebhook ChangeWebhook TestWebhook SkipWebhookEvents DeleteWebhook "
    "PutAlert TestAlert DeleteAlert "
    // A further snapshot displaces no earlier one.
    "RunBackup";

TEST(ProtectedBuckets, EachChangeThatAKeyCanAskForIsClassified) {
    std::set<std::string> classified;
    for (const char* list : {kGuardedByApply, kGuardedByWindow, kHarmless}) {
        std::istringstream names(list);
        for (std::string name; names >> name;) EXPECT_TRUE(classified.insert(name).second) << name;
    }
    for (const Operation& operation : operations()) {
        if (!operation.has(kAuditedChange) || operation.has(kControlSocketOnly)) continue;
        EXPECT_EQ(classified.erase(std::string(operation.name)), 1U)
            << "Can " << operation.name
            << " give a key a node or the secrets, lessen redundancy, or make a kept version "
               "unreadable? Then "
               "refuse its command in meta/apply/shell_only.cc. Add it to a list in this file";
    }
    EXPECT_EQ(classified, std::set<std::string>()) << "a key cannot ask for these";
}

}  // namespace
}  // namespace hamster::admin::protected_buckets_test
