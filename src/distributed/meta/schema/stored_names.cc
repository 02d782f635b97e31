#include "meta/schema/stored_names.h"

#include <algorithm>
#include <span>

namespace hamster::meta {

namespace {

struct StoredName {
    int number;
    std::string_view name;
};

// Each table is sorted by number, and a released row never changes. The number of a command is that
// of its field in `Command`.
constexpr StoredName kStoredCommands[] = {
    {10, "CreateBucket"},
    {11, "DeleteBucket"},
    {12, "PutObject"},
    {13, "DeleteObject"},
    {14, "PutTags"},
    {15, "CreateUpload"},
    {16, "PutPart"},
    {17, "CompleteUpload"},
    {18, "AbortUpload"},
    {19, "DropGarbage"},
    {20, "PutUser"},
    {21, "DeleteUser"},
    {22, "PutCredential"},
    {23, "DeleteCredential"},
    {24, "FoundCluster"},
    {25, "FoundTrust"},
    {26, "PutToken"},
    {27, "AdmitNode"},
    {28, "UpdateNode"},
    {29, "SetLeaving"},
    {30, "RemoveNode"},
    {31, "SetLayout"},
    {32, "SettleSlots"},
    {33, "FillSlots"},
    {34, "ReplaceBlob"},
    {35, "SetProfile"},
    {36, "SetReencode"},
    {37, "RaiseLevel"},
    {38, "PutBucketSetting"},
    {39, "CountBlobs"},
    {40, "SetVersioning"},
    {41, "SetObjectLock"},
    {42, "PutRetention"},
    {43, "PutLegalHold"},
    {44, "Expire"},
    {45, "AcceptTime"},
    {46, "PutMasterKey"},
    {47, "DisableMasterKey"},
    {48, "Reseal"},
    {49, "DropMasterVersions"},
    {50, "SetEncryption"},
    {51, "PutObjectAcl"},
    {52, "SetClusterSettings"},
    {53, "ChangeAccess"},
    {54, "PutSession"},
    {60, "BeginRotation"},
    {61, "AdvanceRotation"},
    {62, "ResealSecrets"},
    {70, "ReadmitNode"},
    {75, "ReleaseBucket"},
    {76, "NoteBackup"},
    {80, "AcceptLoss"},
    {81, "PutBack"},
    {82, "FoundBlob"},
    {100, "CountUsage"},
    {101, "SetQuota"},
    {110, "EndSession"},
    {111, "NoteKeyUses"},
    {112, "NoteShare"},
    {120, "NoteOperation"},
    {121, "TrimFeed"},
    {122, "PutTarget"},
    {123, "DeleteTarget"},
    {124, "MoveCursor"},
    {125, "BeginRestore"},
    {126, "StepRestore"},
    {127, "StopRestore"},
    {130, "FollowForeign"},
    {131, "PutRemote"},
    {132, "DeleteRemote"},
    {133, "SweepLink"},
    {134, "SettleCopies"},
    {135, "BeginImport"},
    {136, "StepImport"},
    {137, "SteerImport"},
    {138, "RestLifecycle"},
    {150, "ChangeSite"},
    {151, "NoteSite"},
    {161, "HearDescription"},
    {162, "NoteFollowing"},
    {170, "LinkSite"},
    {171, "SteerSiteBucket"},
    {180, "NoteComparison"},
    {181, "RenewCurrent"},
    {200, "PutBaton"},
    {210, "PutDisks"},
    {211, "SetDiskState"},
    {212, "RemoveDisk"},
    {214, "ResetDates"},
    {220, "NoteHistories"},
    {230, "PutBackupPlan"},
    {231, "DeleteBackupPlan"},
    {232, "AskForBackup"},
    {233, "NoteBackupRun"},
    {234, "StopBackup"},
    {235, "ForgetRepository"},
    {236, "AddFormerStores"},
    {240, "BeginBackupRestore"},
    {241, "NoteBackupRestore"},
    {242, "CancelBackupRestore"},
    {250, "NoteRestoredFrom"},
    {251, "MarkRestoredBucket"},
    {252, "ResumeSenders"},
    {310, "NoteGrants"},
    {330, "DeleteToken"},
    {360, "PutAlert"},
    {361, "DeleteAlert"},
};

constexpr StoredName kStoredSiteSteps[] = {
    {0, "NO_STEP"},        {1, "LEAD"},
    {2, "FOLLOW"},         {3, "MEET"},
    {4, "SET_REMOTE"},     {5, "LEAVE_OUT"},
    {6, "TAKE_IN"},        {7, "BEGIN_HAND_OVER"},
    {8, "END_HAND_OVER"},  {9, "BEGIN_TAKE_BACK"},
    {10, "END_TAKE_BACK"}, {11, "YIELD"},
    {12, "PROMOTE"},       {13, "UNPAIR"},
};

constexpr StoredName kStoredGrantees[] = {
    {0, "USER"},
    {1, "EVERYBODY"},
    {2, "SIGNERS"},
};

constexpr StoredName kStoredPermissions[] = {
    {0, "NOTHING"},  {1, "READ"},      {2, "WRITE"},
    {3, "READ_ACP"}, {4, "WRITE_ACP"}, {5, "FULL_CONTROL"},
};

std::string_view find_stored_name(std::span<const StoredName> table, int number) {
    const auto found = std::ranges::lower_bound(table, number, {}, &StoredName::number);
    return found != table.end() && found->number == number ? found->name : std::string_view();
}

}  // namespace

std::string_view stored_name(proto::Command::BodyCase command) {
    return find_stored_name(kStoredCommands, command);
}

std::string_view stored_name(proto::ChangeSite::Step step) {
    return find_stored_name(kStoredSiteSteps, step);
}

std::string_view stored_name(proto::Acl::Grantee grantee) {
    return find_stored_name(kStoredGrantees, grantee);
}

std::string_view stored_name(proto::Acl::Permission permission) {
    return find_stored_name(kStoredPermissions, permission);
}

}  // namespace hamster::meta
