// Holds the names that leave the program against golden texts. A text only ever gains names. If a
// name in it differs from the code, restore the name in the code.
#include "meta/schema/stored_names.h"

#include <fmt/format.h>
#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <set>
#include <sstream>
#include <string>

#include "proto/records.pb.h"
#include "proto/transfer.pb.h"

namespace hamster::meta::stored_names_test {
namespace {

namespace pb = google::protobuf;

constexpr std::string_view kGoldenFeed = R"(
Command: 10=CreateBucket 11=DeleteBucket 12=PutObject 13=DeleteObject 14=PutTags 15=CreateUpload
    16=PutPart 17=CompleteUpload 18=AbortUpload 19=DropGarbage 20=PutUser 21=DeleteUser
    22=PutCredential 23=DeleteCredential 24=FoundCluster 25=FoundTrust 26=PutToken 27=AdmitNode
    28=UpdateNode 29=SetLeaving 30=RemoveNode 31=SetLayout 32=SettleSlots 33=FillSlots
    34=ReplaceBlob 35=SetProfile 36=SetReencode 37=RaiseLevel 38=PutBucketSetting 39=CountBlobs
    40=SetVersioning 41=SetObjectLock 42=PutRetention 43=PutLegalHold 44=Expire 45=AcceptTime
    46=PutMasterKey 47=DisableMasterKey 48=Reseal 49=DropMasterVersions 50=SetEncryption
    51=PutObjectAcl 52=SetClusterSettings 53=ChangeAccess 54=PutSession 60=BeginRotation
    61=AdvanceRotation 62=ResealSecrets 70=ReadmitNode 75=ReleaseBucket 76=NoteBackup 80=AcceptLoss
    81=PutBack 82=FoundBlob 100=CountUsage 101=SetQuota 110=EndSession 111=NoteKeyUses 112=NoteShare
    120=NoteOperation 121=TrimFeed 122=PutTarget 123=DeleteTarget 124=MoveCursor 125=BeginRestore
    126=StepRestore 127=StopRestore 130=FollowForeign 131=PutRemote 132=DeleteRemote 133=SweepLink
    134=SettleCopies 135=BeginImport 136=StepImport 137=SteerImport 138=RestLifecycle 150=ChangeSite
    151=NoteSite 161=HearDescription 162=NoteFollowing 170=LinkSite 171=SteerSiteBucket
    180=NoteComparison 181=RenewCurrent 200=PutBaton 210=PutDisks 211=SetDiskState 212=RemoveDisk
    214=ResetDates 220=NoteHistories 230=PutBackupPlan 231=DeleteBackupPlan 232=AskForBackup
    233=NoteBackupRun 234=StopBackup 235=ForgetRepository 236=AddFormerStores 240=BeginBackupRestore
    241=NoteBackupRestore 242=CancelBackupRestore 250=NoteRestoredFrom 251=MarkRestoredBucket
    252=ResumeSenders 310=NoteGrants 330=DeleteToken 360=PutAlert 361=DeleteAlert
Step: 0=NO_STEP 1=LEAD 2=FOLLOW 3=MEET 4=SET_REMOTE 5=LEAVE_OUT 6=TAKE_IN 7=BEGIN_HAND_OVER
    8=END_HAND_OVER 9=BEGIN_TAKE_BACK 10=END_TAKE_BACK 11=YIELD 12=PROMOTE 13=UNPAIR
Grantee: 0=USER 1=EVERYBODY 2=SIGNERS
Permission: 0=NOTHING 1=READ 2=WRITE 3=READ_ACP 4=WRITE_ACP 5=FULL_CONTROL
)";

constexpr std::string_view kGoldenReflected = R"(
Acl: 1=grants
Acl.Grant: 1=permission 2=grantee 3=user
Acl.Grantee: 0=USER 1=EVERYBODY 2=SIGNERS
Acl.Permission: 0=NOTHING 1=READ 2=WRITE 3=READ_ACP 4=WRITE_ACP 5=FULL_CONTROL
Answer.Status: 0=OK 1=NO_SUCH_BUCKET 2=BUCKET_ALREADY_EXISTS 3=BUCKET_ALREADY_OWNED_BY_YOU
    4=BUCKET_NOT_EMPTY 5=NO_SUCH_KEY 6=NO_SUCH_VERSION 7=PRECONDITION_FAILED 8=NO_SUCH_UPLOAD
    9=INVALID_PART 10=INVALID_PART_ORDER 11=ENTITY_TOO_SMALL 12=BLOB_GONE 13=BAD_CHECKSUM
    14=NO_SUCH_USER 15=USER_EXISTS 16=NO_SUCH_CREDENTIAL 17=SIZE_MISMATCH 18=TOO_MANY_BUCKETS
    19=UNKNOWN_COMMAND 20=INVALID_REQUEST 21=KEY_NOT_FOUND_FOR_IF_MATCH 22=REQUEST_EXPIRED
    23=USER_OWNS_BUCKETS 24=NODE_EXISTS 25=NODE_REMOVED 26=NO_SUCH_TOKEN 27=TOKEN_EXPIRED
    28=TOKEN_USED 29=NO_SUCH_NODE 30=NODE_NOT_EMPTY 31=NODE_LEAVING 32=TRUST_EXISTS
    33=LAYOUT_CHANGED 34=TOO_FEW_SHARDS 35=PROFILE_IMPOSSIBLE 36=CONTRADICTION 37=OBJECT_LOCKED
    38=NO_OBJECT_LOCK 39=INVALID_BUCKET_STATE 40=MASTER_KEY_CHANGED 41=ENCRYPTION_WANTED
    42=ACCESS_CHANGED 50=SETTING_CHANGED 51=KEY_CHANGED 60=ROTATION_CHANGED 61=SECRET_CHANGED
    100=QUOTA_EXCEEDED 101=STILL_COUNTING 120=NO_SUCH_TARGET 125=RESTORE_CHANGED 130=ALREADY_THERE
    131=VERSION_DIFFERS 132=NO_SUCH_REMOTE 133=REMOTE_IN_USE 134=NO_SUCH_LINK 135=IMPORT_CHANGED
    170=SITE_READ_ONLY 171=DATES_AHEAD 172=NO_ROOM
BackupRun.Outcome: 0=FAILED 1=INCOMPLETE 2=COMPLETE 3=DAMAGED 4=STOPPED
BucketPolicy: 1=document
BucketSetting: 1=tags 2=cors 3=lifecycle 4=encryption 5=policy 6=public_access 7=ownership 8=acl
    9=notifications 10=audit_reads 11=replication 12=replicas 13=website 14=compression
    15=protection 16=expected_write
BucketTags: 1=tags
Cause: 0=CAUSE_CLUSTER 1=CAUSE_REQUEST 2=CAUSE_LIFECYCLE 3=CAUSE_RESTORE 4=CAUSE_EXPORT
    5=CAUSE_IMPORT 6=CAUSE_REPLICATION
ChecksumAlgorithm: 0=CHECKSUM_NONE 1=CHECKSUM_CRC32 2=CHECKSUM_CRC32C 3=CHECKSUM_CRC64NVME
    4=CHECKSUM_SHA1 5=CHECKSUM_SHA256 6=CHECKSUM_SHA512 7=CHECKSUM_MD5 8=CHECKSUM_XXHASH64
    9=CHECKSUM_XXHASH3 10=CHECKSUM_XXHASH128
Compression: 1=mode
Compression.Mode: 0=OFF 1=ON 2=ALSO_ENCRYPTED
Cors: 1=rules
Cors.Rule: 1=id 2=origins 3=methods 4=headers 5=exposed 6=max_age_seconds
Encryption: 1=kind 2=key_check 3=key_id 4=has_bucket_key 5=blocks_client_keys
Encryption.Kind: 0=NONE 1=AES256 2=CLIENT 3=KMS
Entity.Kind: 0=NO_KIND 1=USER 2=GROUP 3=ROLE 4=POLICY 5=PROVIDER
ExpectedWrite: 1=every_s
FeedRecord: 1=sequence 2=time_ms 3=kind 4=cause 5=operation 6=via 7=user 8=user_id 9=access_key
    10=client 11=request_id 12=bucket 13=key 14=version_id 15=bucket_id 16=size 17=etag 18=retention
    19=retain_until_ms 20=legal_hold 21=made_ms 22=replaced_ms 23=bypassed_governance
    24=restored_version_id 25=subject 26=value 27=is_removed 28=proxy 29=details 30=error 31=count
    32=origin_version 330=parent_key
FeedRecord.Kind: 0=CLUSTER 1=RECOVERED 2=OBJECT_PUT 3=OBJECT_DELETED 4=MARKER_PUT 5=MARKER_DELETED
    6=OBJECT_TAGS 7=OBJECT_ACL 8=RETENTION 9=LEGAL_HOLD 10=BUCKET_CREATED 11=BUCKET_DELETED
    12=BUCKET_SETTING 13=USER 14=KEY 15=GROUP 16=ROLE 17=POLICY 18=PROVIDER 19=SESSION 20=RESTORE
    21=SHARE 40=REFUSED 41=SIGN_IN 42=READ 43=LEFT_OUT
Finding.Kind: 0=NOT_KEPT 1=LEFT_OUT 2=MISSING 3=DIFFERENT 4=DELETED_AT_SOURCE 5=WRITTEN_HERE 6=NOTE
    7=TO_REMOVE 8=REMOVED
Import.State: 0=RUNNING 1=DONE 2=STOPPED 3=FAILED
ImportCounts: 1=keys 2=versions 3=markers 4=bytes 5=new_versions 6=new_bytes 7=copied 8=copied_bytes
    9=updated 10=unchanged 11=left_out 12=locked 13=equal 14=equal_bytes 15=missing 16=different
    17=deleted_at_source 18=written_here 19=not_kept 20=undecided 21=accepted 22=to_remove
    23=removed
ImportProgress.Stage: 0=SURVEY 1=COPY 2=COMPARE 3=REMOVE
LegalHold: 0=LEGAL_HOLD_NEVER 1=LEGAL_HOLD_ON 2=LEGAL_HOLD_OFF
Lifecycle: 1=rules 2=day_ms 3=smallest_transition
Lifecycle.Rule: 1=id 2=is_enabled 3=form 4=prefix 5=tags 6=larger_than 7=smaller_than 8=days
    9=date_ms 10=lone_markers 11=noncurrent_days 12=newer_versions 13=upload_days
Lifecycle.Rule.Form: 0=ONE 1=AND 2=PREFIX
Notifications: 1=rules 2=skips_test
Notifications.Rule: 1=id 2=webhook 3=types 4=prefix 5=suffix 6=form 7=arn 8=events 9=other_prefix
    10=other_suffix
Notifications.Rule.Form: 0=QUEUE 1=TOPIC 2=FUNCTION
Ownership: 1=rule 2=is_deleted
Ownership.Rule: 0=ENFORCED 1=PREFERRED 2=WRITER
Pair: 1=name 2=value
Protection: 1=days 2=keeps_older 3=day_ms
PublicAccess: 1=blocks_acls 2=ignores_acls 3=blocks_policy 4=restricts_bucket 5=is_deleted
Quota: 1=bytes 2=objects 3=requests_per_s 4=bytes_per_s
Replicas: 1=user_id 2=follows_unlocks
Replication: 1=rules 2=role
Replication.Rule: 1=id 2=is_enabled 3=priority 4=form 5=prefix 6=tags 7=copies_markers
    8=skips_existing 9=remote 10=bucket 11=arn 12=echoed 13=link 14=since_ms 170=pairing
RetentionMode: 0=RETENTION_NONE 1=RETENTION_GOVERNANCE 2=RETENTION_COMPLIANCE
SignIn: 1=client_id 2=sealed_secret 3=secret 4=roles 5=scopes 6=label
Site.Role: 0=ALONE 1=FIRST 2=SECOND 3=HANDING_OVER 4=HANDED_OVER 5=TAKING_BACK 6=REPLACED
TokenRule: 1=audience 2=claim 3=policies
Website: 1=index 2=error_key 3=rules 4=redirect_all
Website.Redirect: 1=protocol 2=host 3=key 4=key_prefix 5=status
Website.Rule: 1=if_prefix 2=if_error 3=redirect
)";

// Each element reads "TYPE: NUMBER=NAME".
using Names = std::set<std::string>;

void expect_golden(const Names& names, std::string_view text) {
    Names golden;
    std::istringstream words{std::string(text)};
    for (std::string type, word; words >> word;) {
        if (word.ends_with(':')) {
            type = word;
        } else {
            golden.insert(fmt::format("{} {}", type, word));
        }
    }
    for (const std::string& name : golden)
        EXPECT_TRUE(names.contains(name)) << name << " is fixed, and must come back";
    for (const std::string& name : names)
        EXPECT_TRUE(golden.contains(name)) << name << " is new: add it to the golden text";
}

template <class Enum>
void add_stored(std::string_view type, int number, Names* names) {
    const std::string_view name = stored_name(static_cast<Enum>(number));
    EXPECT_FALSE(name.empty()) << type << ' ' << number << " needs a row in stored_names.cc";
    names->insert(fmt::format("{}: {}={}", type, number, name));
}

template <class Enum>
void add_stored_values(std::string_view type, Names* names) {
    const pb::EnumDescriptor& values = *pb::GetEnumDescriptor<Enum>();
    for (int i = 0; i < values.value_count(); ++i)
        add_stored<Enum>(type, values.value(i)->number(), names);
}

template <class Type>
std::string golden_name(const Type& type, int number, std::string_view name) {
    const std::string_view full_name = type.full_name();
    return fmt::format("{}: {}={}", full_name.substr(type.file()->package().size() + 1), number,
                       name);
}

void add_reflected(const pb::EnumDescriptor& values, Names* names) {
    for (int i = 0; i < values.value_count(); ++i)
        names->insert(golden_name(values, values.value(i)->number(), values.value(i)->name()));
}

// Adds the types of its fields too.
void add_reflected(const pb::Descriptor& message, Names* names) {
    for (int i = 0; i < message.field_count(); ++i) {
        const pb::FieldDescriptor& field = *message.field(i);
        if (!names->insert(golden_name(message, field.number(), field.name())).second) return;
        if (field.message_type() != nullptr) add_reflected(*field.message_type(), names);
        if (field.enum_type() != nullptr) add_reflected(*field.enum_type(), names);
    }
}

TEST(StoredNames, EachCommandAndValueHasItsGoldenName) {
    Names names;
    const pb::OneofDescriptor& body = *proto::Command::descriptor()->FindOneofByName("body");
    for (int i = 0; i < body.field_count(); ++i)
        add_stored<proto::Command::BodyCase>("Command", body.field(i)->number(), &names);
    add_stored_values<proto::ChangeSite::Step>("Step", &names);
    add_stored_values<proto::Acl::Grantee>("Grantee", &names);
    add_stored_values<proto::Acl::Permission>("Permission", &names);
    expect_golden(names, kGoldenFeed);
}

// A command may hold any number in an enum field, and apply must not stop at it.
TEST(StoredNames, AnUnknownNumberHasAnEmptyName) {
    EXPECT_EQ(stored_name(proto::Command::BODY_NOT_SET), "");
    for (const int number : {-1, 1000}) {
        EXPECT_EQ(stored_name(static_cast<proto::ChangeSite::Step>(number)), "");
        EXPECT_EQ(stored_name(static_cast<proto::Acl::Grantee>(number)), "");
        EXPECT_EQ(stored_name(static_cast<proto::Acl::Permission>(number)), "");
    }
}

// Code above apply takes these names from the schemas, so the schemas must keep them.
TEST(StoredNames, TheSchemasKeepTheNamesThatReflectionPublishes) {
    Names names;
    // These are the keys of a record in JSON, and so in the signed files of the audit export.
    add_reflected(*proto::FeedRecord::descriptor(), &names);
    // A second site prints these, and stores a hash of the text with the operator's consent.
    add_reflected(*proto::BucketSetting::descriptor(), &names);
    add_reflected(*proto::Quota::descriptor(), &names);
    add_reflected(*proto::SignIn::descriptor(), &names);
    add_reflected(*proto::TokenRule::descriptor(), &names);
    add_reflected(*proto::Entity::Kind_descriptor(), &names);
    // These are keys and values in responses of the admin API, or parts of stored error messages.
    add_reflected(*proto::ImportCounts::descriptor(), &names);
    add_reflected(*proto::Answer::Status_descriptor(), &names);
    add_reflected(*proto::BackupRun::Outcome_descriptor(), &names);
    add_reflected(*proto::ChecksumAlgorithm_descriptor(), &names);
    add_reflected(*proto::Finding::Kind_descriptor(), &names);
    add_reflected(*proto::Import::State_descriptor(), &names);
    add_reflected(*proto::ImportProgress::Stage_descriptor(), &names);
    add_reflected(*proto::Site::Role_descriptor(), &names);
    expect_golden(names, kGoldenReflected);
}

}  // namespace
}  // namespace hamster::meta::stored_names_test
