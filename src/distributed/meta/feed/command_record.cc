#include "meta/feed/command_record.h"

#include <fmt/format.h>

#include <utility>

#include "meta/schema/disks.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/stored_names.h"
#include "meta/system/system_rows.h"
#include "meta/view/feed_values.h"

namespace hamster::meta {

namespace {

using Command = proto::Command;
using proto::FeedRecord;

// Empty if the row is not there or cannot be read: the command itself deals with that.
template <class Message>
Result<Message> row_or_empty(const Txn& txn, const std::string& row) {
    auto loaded = txn.load<Message>(row);
    if (!loaded && loaded.error().code != Code::kContradiction) {
        return std::unexpected(std::move(loaded).error());
    }
    return loaded && *loaded ? **std::move(loaded) : Message();
}

Result<std::string> name_of_user(const Txn& txn, const std::string& user_id) {
    const auto id = UserId::from_bytes(user_id);
    if (!id) return std::string();
    if (id->is_zero()) return "root";
    TRY_ASSIGN(const auto user, row_or_empty<proto::User>(txn, user_row(*id)));
    return user.name();
}

Result<void> record_of(Txn& txn, FeedRecord::Kind kind, std::string subject, std::string value = {},
                       bool is_removed = false) {
    FeedRecord& record = txn.record(kind);
    record.set_subject(std::move(subject));
    record.set_value(std::move(value));
    record.set_is_removed(is_removed);
    return {};
}

// Sets the bucket of the last record.
Result<void> name_bucket(Txn& txn, const std::string& bucket_id) {
    const auto id = BucketId::from_bytes(bucket_id);
    if (!id) return {};
    TRY_ASSIGN(const auto name, txn.get(bucket_id_row(*id)));
    txn.last_record().set_bucket_id(bucket_id);
    txn.last_record().set_bucket(name.value_or(""));
    return {};
}

Result<void> record_setting(Txn& txn, const std::string& bucket_id, std::string name,
                            std::string value, bool is_removed = false) {
    TRY(record_of(txn, FeedRecord::BUCKET_SETTING, std::move(name), std::move(value), is_removed));
    return name_bucket(txn, bucket_id);
}

Result<void> record_new_bucket(Txn& txn, const proto::CreateBucket& command) {
    TRY_ASSIGN(std::string owner, name_of_user(txn, command.owner()));
    TRY(record_of(txn, FeedRecord::BUCKET_CREATED, std::move(owner),
                  command.object_lock() ? "object-lock" : ""));
    txn.last_record().set_bucket(command.name());
    txn.last_record().set_bucket_id(command.bucket_id());
    return {};
}

Result<void> record_user(Txn& txn, const proto::User& user) {
    return record_of(txn, FeedRecord::USER, user.name(), user.disabled() ? "disabled" : "");
}

Result<void> record_user_gone(Txn& txn, const std::string& user_id) {
    TRY_ASSIGN(std::string name, name_of_user(txn, user_id));
    return record_of(txn, FeedRecord::USER, std::move(name), {}, true);
}

// The record's value is the name of the key's user.
Result<void> record_key(Txn& txn, const std::string& access_key_id, const std::string& user_id,
                        bool is_removed = false) {
    TRY_ASSIGN(std::string user, name_of_user(txn, user_id));
    return record_of(txn, FeedRecord::KEY, access_key_id, std::move(user), is_removed);
}

Result<void> record_stored_key(Txn& txn, const std::string& access_key_id, bool is_removed) {
    TRY_ASSIGN(const auto key, row_or_empty<proto::Credential>(txn, credential_row(access_key_id)));
    return record_key(txn, access_key_id, key.user_id(), is_removed);
}

FeedRecord::Kind kind_of_entity(const proto::Entity& entity) {
    switch (entity.kind()) {
        case proto::Entity::GROUP:
            return FeedRecord::GROUP;
        case proto::Entity::ROLE:
            return FeedRecord::ROLE;
        case proto::Entity::POLICY:
            return FeedRecord::POLICY;
        case proto::Entity::PROVIDER:
            return FeedRecord::PROVIDER;
        default:
            return FeedRecord::USER;
    }
}

// The value is the document that is in force: of a policy, or the trust policy of a role.
Result<void> record_entity(Txn& txn, const proto::Entity& entity) {
    std::string document = entity.trust_policy();
    for (const auto& version : entity.versions()) {
        if (version.number() == entity.default_version()) document = version.document();
    }
    return record_of(txn, kind_of_entity(entity), entity.name(), std::move(document));
}

Result<void> record_entity_gone(Txn& txn, const std::string& id) {
    TRY_ASSIGN(const auto row, txn.get(entity_id_row(id)));
    if (!row || row->empty()) return record_user_gone(txn, id);
    TRY_ASSIGN(const auto entity, row_or_empty<proto::Entity>(txn, *row));
    return record_of(txn, kind_of_entity(entity), entity.name(), {}, true);
}

Result<void> record_access(Txn& txn, const proto::ChangeAccess& command) {
    switch (command.change_case()) {
        case proto::ChangeAccess::kPut: {
            TRY(record_entity(txn, command.put()));
            if (!command.has_first_key()) return {};
            return record_of(txn, FeedRecord::KEY, command.first_key().credential().access_key_id(),
                             command.put().name());
        }
        case proto::ChangeAccess::kErase:
            return record_entity_gone(txn, command.erase());
        case proto::ChangeAccess::kPutKey: {
            const proto::Credential& key = command.put_key().credential();
            return record_key(txn, key.access_key_id(), key.user_id());
        }
        case proto::ChangeAccess::kEraseKey:
            return record_stored_key(txn, command.erase_key().access_key_id(), true);
        case proto::ChangeAccess::kKeyStatus:
            return record_stored_key(txn, command.key_status().access_key_id(), false);
        case proto::ChangeAccess::kKeyName:
            return record_stored_key(txn, command.key_name().access_key_id(), false);
        case proto::ChangeAccess::kPutUser:
            return record_user(txn, command.put_user().user());
        case proto::ChangeAccess::kEraseUser:
            return record_user_gone(txn, command.erase_user().user_id());
        case proto::ChangeAccess::CHANGE_NOT_SET:
            break;
    }
    return {};
}

Result<void> record_cluster(Txn& txn, std::string subject = {}, std::string value = {}) {
    return record_of(txn, FeedRecord::CLUSTER, std::move(subject), std::move(value));
}

Result<void> record_backup_plan(Txn& txn, const proto::BackupPlan& plan) {
    const proto::BackupPlace& place = plan.place();
    return record_cluster(txn, plan.name(),
                          place.has_store()
                              ? place.store().url() + "/" + place.bucket() + "/" + place.prefix()
                              : place.folder());
}

Result<void> record_member(Txn& txn, const std::string& node_id, std::string value) {
    const auto id = NodeId::from_bytes(node_id);
    if (!id) return {};  // the command will be refused
    TRY_ASSIGN(const auto node, row_or_empty<proto::Node>(txn, node_row(*id)));
    return record_cluster(txn, node.name(), std::move(value));
}

Result<void> record_disk(Txn& txn, const std::string& disk_id, std::string value) {
    const auto id = base::DiskId::from_bytes(disk_id);
    if (!id) return {};  // the command will be refused
    TRY_ASSIGN(const auto all, load_members(txn));
    return record_cluster(txn, DiskMap(all).name_of(*id), std::move(value));
}

Result<void> record_disk_state(Txn& txn, const proto::SetDiskState& command) {
    const char* const unless_dead = command.state() == proto::Disk::ACTIVE ? "active" : "draining";
    return record_disk(txn, command.disk_id(),
                       command.state() == proto::Disk::DEAD ? "dead" : unless_dead);
}

// Records only added disks. A new path or size of a known disk is routine maintenance.
Result<void> record_new_disks(Txn& txn, const proto::PutDisks& command) {
    const auto id = NodeId::from_bytes(command.node_id());
    // The command will be refused.
    if (!id || std::cmp_greater(command.disks_size(), 2 * kMaxDisks)) return {};
    TRY_ASSIGN(const auto node, row_or_empty<proto::Node>(txn, node_row(*id)));
    std::string added;
    for (const proto::Disk& disk : command.disks()) {
        if (disk.number() <= 1 || disk.number() <= node.last_disk_number()) continue;
        added += fmt::format("{}d{}", added.empty() ? "" : ",", disk.number());
    }
    if (added.empty()) return {};
    return record_cluster(txn, node.name(), std::move(added));
}

Result<void> record_quota(Txn& txn, const proto::SetQuota& command) {
    TRY_ASSIGN(std::string user, name_of_user(txn, command.user_id()));
    TRY(record_cluster(txn, std::move(user)));
    return name_bucket(txn, command.bucket_id());
}

// At a replica site, the operator decides on replicated changes that wait for consent, or permits
// kinds of them in advance (the "allowance").
Result<void> record_site_bucket_control(Txn& txn, const proto::ControlSiteBucket& command) {
    if (command.has_allowance()) {
        const proto::Allowance& allowed = command.allowance();
        TRY(record_setting(
            txn, command.bucket_id(), "site-allowance",
            fmt::format("unlocks={} tags={} public-acls={} deletes={}", allowed.unlocks(),
                        allowed.tags(), allowed.public_acls(), allowed.deletes())));
    }
    if (command.decision() == proto::SiteBucket::NO_DECISION) return {};
    const bool refuses = command.decision() == proto::SiteBucket::REFUSE;
    TRY(record_cluster(txn, "changes of versions", refuses ? "refused" : "accepted"));
    return name_bucket(txn, command.bucket_id());
}

// A "share" is a presigned URL that somebody has made.
Result<void> record_share(Txn& txn, const proto::RecordShare& command) {
    TRY(record_of(txn, FeedRecord::SHARE, command.signer(), command.ends()));
    txn.last_record().set_bucket(command.bucket());
    txn.last_record().set_origin_version(command.origin_version());
    txn.last_record().set_key(command.key());
    txn.last_record().set_version_id(command.version_id());
    return {};
}

template <class Loss>
Result<void> record_loss(Txn& txn, const Loss& command) {
    TRY(record_cluster(txn));
    txn.last_record().set_key(command.key());
    txn.last_record().set_version_id(command.version_id());
    return name_bucket(txn, command.bucket_id());
}

}  // namespace

// One switch, so that the compiler reports a command that is missing here.
// NOLINTNEXTLINE(readability-function-size)
Result<void> record_command(Txn& txn, const Command& command) {
    switch (command.body_case()) {
        case Command::kCreateBucket:
            return record_new_bucket(txn, command.create_bucket());
        case Command::kDeleteBucket:
            txn.record(FeedRecord::BUCKET_DELETED);
            return name_bucket(txn, command.delete_bucket().bucket_id());
        case Command::kPutBucketSetting: {
            const proto::PutBucketSetting& put = command.put_bucket_setting();
            const proto::BucketSetting& setting = put.setting();
            return record_setting(txn, put.bucket_id(), name_of_setting(put.kind()),
                                  text_of(setting),
                                  !put.has_setting() || setting.public_access().is_deleted() ||
                                      setting.ownership().is_deleted());
        }
        case Command::kSetVersioning: {
            const bool is_on = command.set_versioning().versioning() == proto::VERSIONING_ENABLED;
            return record_setting(txn, command.set_versioning().bucket_id(), "versioning",
                                  is_on ? "Enabled" : "Suspended");
        }
        case Command::kSetObjectLock:
            return record_setting(txn, command.set_object_lock().bucket_id(), "object-lock",
                                  text_of(command.set_object_lock().lock()));
        case Command::kControlSiteBucket:
            return record_site_bucket_control(txn, command.control_site_bucket());
        case Command::kReleaseBucket:
            txn.record(FeedRecord::CLUSTER);
            return name_bucket(txn, command.release_bucket().bucket_id());

        case Command::kPutUser:
            return record_user(txn, command.put_user().user());
        case Command::kDeleteUser:
            return record_user_gone(txn, command.delete_user().user_id());
        case Command::kPutCredential: {
            const proto::Credential& key = command.put_credential().credential();
            return record_key(txn, key.access_key_id(), key.user_id());
        }
        case Command::kDeleteCredential:
            return record_stored_key(txn, command.delete_credential().access_key_id(), true);
        case Command::kChangeAccess:
            return record_access(txn, command.change_access());
        case Command::kPutSession: {
            const proto::Credential& key = command.put_session().credential();
            return record_of(txn, FeedRecord::SESSION, key.access_key_id(), key.session().name());
        }
        case Command::kEndSession:
            return record_of(txn, FeedRecord::SESSION, {}, {}, true);
        case Command::kRecordShare:
            return record_share(txn, command.record_share());
        case Command::kSetQuota:
            return record_quota(txn, command.set_quota());

        case Command::kFoundTrust:
            return record_cluster(txn, command.found_trust().founder().name());
        case Command::kDeleteToken:
            return record_of(txn, FeedRecord::CLUSTER, "join token", {}, true);
        case Command::kAdmitNode:
            return record_cluster(txn, command.admit_node().node().name());
        case Command::kReadmitNode:
            return record_cluster(txn, command.readmit_node().node().name());
        case Command::kSetLeaving:
            return record_member(txn, command.set_leaving().node_id(),
                                 command.set_leaving().leaving() ? "leaving" : "staying");
        case Command::kRemoveNode:
            return record_member(txn, command.remove_node().node_id(),
                                 command.remove_node().lost() ? "lost" : "");
        case Command::kPutDisks:
            return record_new_disks(txn, command.put_disks());
        case Command::kSetDiskState:
            return record_disk_state(txn, command.set_disk_state());
        case Command::kRemoveDisk:
            return record_disk(txn, command.remove_disk().disk_id(),
                               command.remove_disk().lost() ? "lost" : "");
        case Command::kSetLayout:
            return record_cluster(
                txn, {}, fmt::format("{}+{}", command.set_layout().k(), command.set_layout().m()));
        case Command::kSetProfile:
            return record_cluster(txn, {}, command.set_profile().pinned());
        case Command::kRaiseLevel:
            return record_cluster(txn, {}, std::to_string(command.raise_level().level()));
        case Command::kPutMasterKey:
            return record_cluster(txn, command.put_master_key().name(),
                                  std::to_string(command.put_master_key().number()));
        case Command::kDisableMasterKey:
            return record_cluster(txn, command.disable_master_key().name(),
                                  command.disable_master_key().disabled() ? "disabled" : "enabled");
        case Command::kSetEncryption:
            return record_cluster(txn, {},
                                  command.set_encryption().encryption().is_on() ? "on" : "off");
        case Command::kBeginRotation:
            return record_cluster(
                txn, command.begin_rotation().what() == proto::Rotation::CA ? "ca" : "secret");
        case Command::kAcceptLoss:
            return record_loss(txn, command.accept_loss());
        case Command::kPutBack:
            return record_loss(txn, command.put_back());
        case Command::kRecordOperation:
            return record_cluster(txn, command.record_operation().subject());
        case Command::kPutTarget:
            return record_of(txn, FeedRecord::CLUSTER, command.put_target().target().name(),
                             command.put_target().target().url());
        case Command::kMoveCursor:
            if (!command.move_cursor().skips()) break;
            return record_of(txn, FeedRecord::CLUSTER, command.move_cursor().name(),
                             "skipped up to " + std::to_string(command.move_cursor().done_to()));
        case Command::kDeleteTarget:
            return record_of(txn, FeedRecord::CLUSTER, command.delete_target().name(), {}, true);
        case Command::kPutAlert:
            return record_cluster(txn, command.put_alert().destination().name(),
                                  command.put_alert().destination().url());
        case Command::kDeleteAlert:
            return record_of(txn, FeedRecord::CLUSTER, command.delete_alert().name(), {}, true);
        case Command::kPutRemote:
            return record_cluster(txn, command.put_remote().remote().name(),
                                  command.put_remote().remote().url());
        case Command::kDeleteRemote:
            return record_of(txn, FeedRecord::CLUSTER, command.delete_remote().name(), {}, true);
        case Command::kPutBackupPlan:
            return record_backup_plan(txn, command.put_backup_plan().plan());
        case Command::kDeleteBackupPlan:
            return record_of(txn, FeedRecord::CLUSTER, command.delete_backup_plan().name(), {},
                             true);
        case Command::kAskForBackup:
            // A request that forgets snapshots is followed by one for the run that prunes them,
            // which is recorded.
            if (!command.ask_for_backup().forgotten_ms().empty()) break;
            return record_cluster(txn, command.ask_for_backup().name());
        case Command::kStopBackup:
            return record_cluster(txn, command.stop_backup().name());
        case Command::kForgetRepository:
            return record_cluster(txn, command.forget_repository().name());
        case Command::kBeginBackupRestore:
            return record_cluster(txn, command.begin_backup_restore().restore().bucket(),
                                  command.begin_backup_restore().restore().from());
        case Command::kCancelBackupRestore:
            return record_cluster(txn, "restore");
        case Command::kChangeSite:
            return record_cluster(txn, "site",
                                  std::string(stored_name(command.change_site().step())));
        case Command::kPauseLifecycle:
            return record_setting(txn, command.pause_lifecycle().bucket_id(), "lifecycle-rests",
                                  command.pause_lifecycle().is_paused() ? "on" : "off");
        case Command::kFoundCluster:
        case Command::kPutToken:
        case Command::kSetReencode:
        case Command::kAcceptTime:
        case Command::kResetDates:
        case Command::kRecordBackup:
        case Command::kSetClusterSettings:
        case Command::kAdvanceRotation:
            return record_cluster(txn);

        // Versions get their own records.
        case Command::kPutObject:
        case Command::kDeleteObject:
        case Command::kCompleteUpload:
        case Command::kPutTags:
        case Command::kPutObjectAcl:
        case Command::kPutRetention:
        case Command::kPutLegalHold:
        case Command::kExpire:
        case Command::kUpdateTransferred:
        case Command::kRenewCurrent:
        // A restore makes its own records, because only it knows when it ends.
        case Command::kBeginRestore:
        case Command::kStepRestore:
        case Command::kStopRestore:
        // So do imports, and replication links for the versions that they give up.
        case Command::kBeginImport:
        case Command::kStepImport:
        case Command::kControlImport:
        case Command::kLinkSite:
        case Command::kSettleCopies:
        case Command::kRecordFollowing:  // it records each consent decision
        // A multipart upload is recorded only when it is completed.
        case Command::kCreateUpload:
        case Command::kPutPart:
        case Command::kAbortUpload:
        // Maintenance, which changes nothing that anybody has set or stored.
        case Command::kDropGarbage:
        case Command::kRecordRestoredFrom:
        case Command::kMarkRestoredBucket:
        case Command::kResumeSenders:
        case Command::kPutFencingToken:
        case Command::kRecordKeyUses:
        case Command::kRecordGrants:
        case Command::kRecordBackupRun:
        case Command::kAddFormerStores:
        case Command::kRecordBackupRestore:
        case Command::kRecordHistories:
        case Command::kUpdateNode:
        case Command::kSettleSlots:
        case Command::kFillSlots:
        case Command::kReplaceBlob:
        case Command::kFoundBlob:
        case Command::kCountBlobs:
        case Command::kCountUsage:
        case Command::kReceiveDescription:
        case Command::kReseal:
        case Command::kDropMasterVersions:
        case Command::kResealSecrets:
        case Command::kTrimFeed:
        case Command::kSweepLink:
        case Command::kRecordComparison:
        case Command::kRecordSite:
        case Command::BODY_NOT_SET:
            break;
    }
    return {};
}

}  // namespace hamster::meta
