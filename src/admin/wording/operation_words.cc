#include "admin/wording/operation_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace hamster::admin::wording {

namespace {

// A name with a blank is for one mode of its operation. What the cluster does by itself is named by
// its command.
constexpr OperationWords kOperationWords[] = {
    // Nodes, disks and the layout
    {"AcceptDisk", "took a disk as healthy"},
    {"AdmitNode", "admitted the node {}"},
    {"ConfirmMove", "confirmed that this store takes the place of the original"},
    {"CreateJoinToken", "made a token with which a node can join"},
    {"DrainDisk", "began to drain a disk"},
    {"DrainNode", "began to drain the node {}"},
    {"FoundCluster", "was founded"},
    {"FoundTrust", "got its first node, {}"},
    {"Optimize", "began to store older objects in the profile of new ones"},
    {"Optimize stop", "stopped storing older objects in the profile of new ones"},
    {"PutToken", "made a token with which a node can join"},
    {"ReadmitNode", "admitted the node {} again"},
    {"RemoveDisk", "removed a disk"},
    {"RemoveNode", "removed the node {}"},
    {"ReplaceDisk", "began to replace a disk"},
    {"SetLayout", "changed the layout of new objects"},
    {"SetLeaving", "changed whether the node {} leaves"},
    {"SetProfile", "chose the profile of new objects"},
    {"SetReencode", "began or ended to store older objects anew"},
    {"StartScrub", "began to verify the disk of the node {}"},
    {"TransferLeadership", "handed the leadership over", "node", " to {}"},
    {"UndrainDisk", "stopped draining a disk"},
    {"UndrainNode", "stopped draining the node {}"},

    // Backups, losses and locks
    {"AcceptLoss", "gave up a lost version"},
    {"AcceptTime", "let locks count time that the clocks have leapt over"},
    {"BeginPutBack", "began to put back a lost version"},
    {"BeginRestore", "began to restore {}"},
    {"NoteBackup", "noted a backup of the metadata"},
    {"NoteBackupKept", "took a backup of the metadata out"},
    {"PutBack", "put back a lost version"},
    {"PutBackPiece", "put back a lost version"},
    {"ReleaseBucket", "let versions of the bucket {} be deleted again"},
    {"ResetDates", "set the dates back"},
    {"ResolveHistory", "asked to restore or discard a second history"},
    {"StartBackup", "began a backup of the metadata"},
    {"StopRestore", "stopped the restore of {}"},

    // Buckets
    {"CreateBucket", "created the bucket {}"},
    {"DeleteBucket", "deleted the bucket {}"},

    // Settings
    {"ClearQuota", "removed the quota of {}"},
    {"Publish", "published the bucket {} as a website"},
    {"Publish off", "stopped publishing the bucket {}"},
    {"SetAuditReads", "began to log the reads of the bucket {}"},
    {"SetAuditReads off", "stopped logging the reads of the bucket {}"},
    {"SetClusterSettings", "changed its settings"},
    {"SetCompression", "set the compression of the bucket {}", "mode", " to {}"},
    {"SetQuota", "set the quota of {}"},

    // Identities. These words are for a request that found nothing to change.
    {"AddToGroup", "filled the group {}", "user", " with {}"},
    {"AttachPolicy", "gave the policy {}"},
    {"CreateGroup", "created the group {}"},
    {"CreateKey", "created an access key of {}"},
    {"CreateKeyWithPair", "created an access key of {}"},
    {"CreateLimitedKey", "created an access key of {}"},
    {"CreateUser", "created the user {}"},
    {"CreateUserWithPair", "created the user {}"},
    {"DeleteGroup", "deleted the group {}"},
    {"DeletePolicy", "deleted the policy {}"},
    {"DeleteProvider", "deleted the provider {}"},
    {"DeleteUser", "deleted the user {}"},
    {"DetachPolicy", "took the policy {} away"},
    {"DisableUser", "disabled the user {}"},
    {"EnableUser", "enabled the user {}"},
    {"ImportUsers", "imported users, keys, groups and policies"},
    {"PutPolicy", "set the policy {}"},
    {"PutProvider", "set the provider {}"},
    {"RemoveFromGroup", "changed the group {}", "user", " to be without {}"},
    {"RenameKey", "renamed an access key", "access_key_id", ", {}"},
    {"RevokeKey", "deleted an access key", "access_key_id", ", {}"},
    {"RevokeKeyWithMade", "deleted the access keys that were made", "access_key_id", " with {}"},

    // Encryption and secrets
    {"AdvanceRotation", "took the next step to replace its secret or its CA"},
    {"BeginRotation", "began to replace its {}"},
    {"CreateMasterKey", "created the master key {}"},
    {"DisableMasterKey", "disabled the master key {}"},
    {"EnableMasterKey", "enabled the master key {}"},
    {"PutMasterKey", "made a version of a master key"},
    {"RotateCa", "began to replace the CA of the cluster"},
    {"RotateMasterKey", "rotated the master key {}"},
    {"RotateSecret", "began to replace the cluster secret"},
    {"SetEncryption", "set the encryption of all objects"},

    // The audit export and webhooks
    {"AddWebhook", "added the webhook {}"},
    {"ChangeWebhook", "changed the webhook {}"},
    {"DeleteTarget", "removed the receiver {}"},
    {"DeleteWebhook", "removed the webhook {}"},
    {"MoveCursor", "gave up records that waited for {}"},
    {"PutTarget", "changed the receiver {}"},
    {"SetAuditExport", "set up the audit export", "bucket", " to the bucket {}"},
    {"SkipWebhookEvents", "gave up events of the webhook {}"},
    {"StopAuditExport", "switched the audit export off"},
    {"TestWebhook", "tested the webhook {}"},

    // Imports and replication
    {"AcceptReplicas", "set whose replicas the bucket {} takes", "user", ": those of {}"},
    {"AddRemote", "added the remote {}"},
    {"AddReplication", "began to replicate the bucket {}", "remote", " to {}"},
    {"BeginImport", "began an import", "url", " from {}"},
    {"DeleteRemote", "removed the remote {}"},
    {"LimitImport", "changed the rate of the import"},
    {"MendReplication", "offered all versions of the bucket {} again", "remote", " to {}"},
    {"PutRemote", "changed the remote {}"},
    {"RemoveReplication", "stopped replicating the bucket {}", "remote", " to {}"},
    {"SetRemote", "changed the remote {}"},
    {"SkipReplication", "gave up versions of the bucket {} that cannot be copied"},
    {"StopImport", "stopped the import"},
    {"WakeLifecycle", "let the lifecycle rules of the bucket {} act"},

    // Sites
    {"AllowAtSite", "set what the first site may do in the bucket {}"},
    {"ChangeSite", "changed its role as a site"},
    {"DecideSiteConsent", "decided on a change of the first site, {}"},
    {"HandOverSite", "began to hand over to the second site", "url", ", at {}"},
    {"HandOverSite off", "ended the hand-over to the second site"},
    {"LeaveOutOfSite", "kept a bucket from the second site", "bucket", ", {}"},
    {"LeaveOutOfSite off", "let a bucket be copied to the second site again", "bucket", ", {}"},
    {"PairSite", "paired this site with another one", "url", ", at {}"},
    {"PromoteSite", "promoted this site", "url", ", with a second site at {}"},
    {"SetSite", "changed how the second site is reached", "url", ", now at {}"},
    {"UnpairSite", "ended the pairing of the sites"},
};

}  // namespace

const OperationWords* words_of_operation(std::string_view operation, std::string_view mode) {
    for (const std::string& name :
         {fmt::format("{} {}", operation, mode), std::string(operation)}) {
        const auto* const found =
            std::ranges::find(kOperationWords, name, &OperationWords::operation);
        if (found != std::end(kOperationWords)) return found;
    }
    return nullptr;
}

}  // namespace hamster::admin::wording
