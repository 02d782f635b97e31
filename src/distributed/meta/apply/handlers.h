// The handlers of the metadata's state machine, one for each kind of command, and the helpers that
// they share; grouped by the file that defines them. A handler validates its command against the
// transaction, writes its changes into it, and returns the result for the proposer. If that is not
// OK, the dispatcher (apply.cc) drops the changes, so a handler may refuse after it has written. A
// function named judge...() only validates: it returns a refusal, or nullopt. Private to apply.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "meta/txn/txn.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

using CommandResult = Result<proto::Answer>;

proto::Answer refuse(proto::Answer::Status status, std::string detail = {});

// references.cc
CommandResult apply_drop_garbage(Txn& txn, const proto::DropGarbage& command);

// apply_expire.cc
CommandResult apply_expire(Txn& txn, const proto::Expire& command);

// apply_restore.cc
CommandResult apply_begin_restore(Txn& txn, const proto::BeginRestore& command,
                                  const proto::Caller& caller);
CommandResult apply_step_restore(Txn& txn, const proto::StepRestore& command);
CommandResult apply_stop_restore(Txn& txn, const proto::StopRestore& command);
// Removes the restore of a bucket that is being deleted.
Result<void> forget_restore(Txn& txn, const base::BucketId& bucket);

// apply_versioning.cc
CommandResult apply_set_versioning(Txn& txn, const proto::SetVersioning& command);
CommandResult apply_set_object_lock(Txn& txn, const proto::SetObjectLock& command);
CommandResult apply_put_retention(Txn& txn, const proto::PutRetention& command);
CommandResult apply_put_legal_hold(Txn& txn, const proto::PutLegalHold& command);
CommandResult apply_accept_time(Txn& txn, const proto::AcceptTime& command);
CommandResult apply_reset_dates(Txn& txn, const proto::ResetDates& command);
// Refuses the store's first default retention while lock time is far ahead of the clocks, as after
// a founding with a wrong clock. Once that lock exists, ResetDates could not help any more.
Result<std::optional<proto::Answer>> judge_first_lock(const Txn& txn,
                                                      const proto::BucketCounters& counters);

// held_buckets.cc
CommandResult apply_release_bucket(Txn& txn, const proto::ReleaseBucket& command);

// backup_state.cc
CommandResult apply_note_backup(Txn& txn, const proto::NoteBackup& command);
CommandResult apply_note_histories(Txn& txn, const proto::NoteHistories& command);
// The kinds of changes that make an older backup of the metadata insufficient: blobs were
// rewritten, or a master key or the cluster secret has changed.
enum class BackupInvalidation : std::uint8_t { kRewritten, kMasterKey, kSecret };
// Records such a change. `made_ms` is when the changed thing was created; backups from before that
// are not affected.
Result<void> invalidate_backups(Txn& txn, BackupInvalidation what, std::uint64_t made_ms);

// master_keys.cc
CommandResult apply_put_master_key(Txn& txn, const proto::PutMasterKey& command);
CommandResult apply_disable_master_key(Txn& txn, const proto::DisableMasterKey& command);
CommandResult apply_reseal(Txn& txn, const proto::Reseal& command);
CommandResult apply_drop_master_versions(Txn& txn, const proto::DropMasterVersions& command);
CommandResult apply_set_encryption(Txn& txn, const proto::SetEncryption& command);

// apply_bucket.cc
CommandResult apply_create_bucket(Txn& txn, const proto::CreateBucket& command);
CommandResult apply_delete_bucket(Txn& txn, const proto::DeleteBucket& command);
// The row that every command on a bucket reads and writes; absent: no such bucket.
Result<std::optional<proto::BucketCounters>> load_counters(const Txn& txn,
                                                           const base::BucketId& bucket);
// Stores the counters and updates the owner's usage. For what a client adds, use
// put_counters_within_quotas().
Result<void> put_counters(Txn& txn, const base::BucketId& bucket,
                          const proto::BucketCounters& counters);
// The two rows of a bucket. Readers find its properties in `bucket`, and writers in `counters`.
struct BucketRows {
    proto::Bucket bucket;
    proto::BucketCounters counters;
};
Result<std::optional<BucketRows>> load_bucket(const Txn& txn, const base::BucketId& bucket);
// Only for changes that leave every count as it is.
void put_bucket(Txn& txn, const base::BucketId& bucket, const BucketRows& rows);
// These four add `more` to a counter and subtract `less`. Objects are keys whose newest version is
// not a delete marker.
Result<void> count_objects(const base::BucketId& bucket, proto::BucketCounters& counters,
                           std::uint64_t more, std::uint64_t less);
Result<void> count_versions(const base::BucketId& bucket, proto::BucketCounters& counters,
                            std::uint64_t more, std::uint64_t less);
Result<void> count_uploads(const base::BucketId& bucket, proto::BucketCounters& counters,
                           std::uint64_t more, std::uint64_t less);
Result<void> count_bytes(const base::BucketId& bucket, proto::BucketCounters& counters,
                         std::uint64_t more, std::uint64_t less);

// apply_count_usage.cc
CommandResult apply_count_usage(Txn& txn, const proto::CountUsage& command);

// apply_quota.cc
CommandResult apply_set_quota(Txn& txn, const proto::SetQuota& command);
// Like put_counters(), but returns a refusal if the counters have grown beyond a quota.
Result<std::optional<proto::Answer>> put_counters_within_quotas(
    Txn& txn, const base::BucketId& bucket, const proto::BucketCounters& counters);

// apply_bucket_setting.cc
// Whether the setting enables ACLs.
bool has_acls(const proto::BucketSetting& setting);
CommandResult apply_put_bucket_setting(Txn& txn, const proto::PutBucketSetting& command);
// Stores the initial settings of a new bucket.
CommandResult put_first_settings(
    Txn& txn, const base::BucketId& bucket,
    const google::protobuf::RepeatedPtrField<proto::BucketSetting>& settings);
// Removes the settings of a bucket that is being deleted.
Result<void> erase_settings(Txn& txn, const base::BucketId& bucket);

// apply_object.cc
CommandResult apply_put_object(Txn& txn, const proto::PutObject& command);
CommandResult apply_delete_object(Txn& txn, const proto::DeleteObject& command);
CommandResult apply_put_tags(Txn& txn, const proto::PutTags& command);
CommandResult apply_change_access(Txn& txn, const proto::ChangeAccess& command);
CommandResult apply_put_session(Txn& txn, const proto::PutSession& command);
CommandResult apply_end_session(Txn& txn, const proto::EndSession& command);
CommandResult apply_note_key_uses(Txn& txn, const proto::NoteKeyUses& command);
// Returns the next `stopped_ms` of a user or key; its sessions end when that changes. `given` is
// the command's value, or 0. `switches`: it is being enabled or disabled.
Result<std::uint64_t> next_stopped_ms(const Txn& txn, std::uint64_t old, std::uint64_t given,
                                      bool switches);
// The last step of every change of users, keys and IAM entities. It advances their revision, so
// that changes planned against the old one are refused.
CommandResult next_access_revision(Txn& txn);
CommandResult apply_put_object_acl(Txn& txn, const proto::PutObjectAcl& command);
Result<proto::ClusterSettings> load_cluster_settings(const Txn& txn);
// The refusal of a retention that is longer than the cluster allows. An absent one reads no row.
Result<std::optional<proto::Answer>> judge_retention(const Txn& txn,
                                                     const proto::Retention& wanted);
// The refusal of a key that no request could name (view/slashed_keys.h). It reads a row only if the
// key begins with a slash.
Result<std::optional<proto::Answer>> judge_new_key(const Txn& txn, std::string_view key);
CommandResult apply_set_cluster_settings(Txn& txn, const proto::SetClusterSettings& command);
// Checks a request's precondition against the version that it is about; nullopt if it holds.
std::optional<proto::Answer> judge(const proto::Precondition& condition,
                                   const proto::Version* present);

// apply_upload.cc
CommandResult apply_create_upload(Txn& txn, const proto::CreateUpload& command);
CommandResult apply_put_part(Txn& txn, const proto::PutPart& command);
CommandResult apply_abort_upload(Txn& txn, const proto::AbortUpload& command);
// Ends an upload: removes its row, its parts' rows and its share of the counters. Releases the
// blobs of the parts whose numbers are not in `keep`, which is sorted.
Result<void> end_upload(Txn& txn, const proto::Upload& upload, std::span<const proto::Part> parts,
                        std::span<const std::uint32_t> keep, proto::BucketCounters& counters);
// Remembers how an upload ended, and forgets some that ended long ago.
Result<void> remember_finished(Txn& txn, const base::UploadId& upload,
                               proto::FinishedUpload finished);
Result<void> remember_aborted(Txn& txn, const proto::Upload& upload);
// nullopt: there is none. kContradiction when its row is another upload's.
Result<std::optional<proto::Upload>> load_upload(const Txn& txn, const base::BucketId& bucket,
                                                 const std::string& key, const base::UploadId& id);
Result<std::vector<proto::Part>> load_parts(const Txn& txn, const base::UploadId& upload,
                                            std::size_t limit);

// apply_complete.cc
CommandResult apply_complete_upload(Txn& txn, const proto::CompleteUpload& command);

// apply_identity.cc
CommandResult apply_put_user(Txn& txn, const proto::PutUser& command);
CommandResult apply_delete_user(Txn& txn, const proto::DeleteUser& command);
CommandResult apply_erase_user(Txn& txn, const proto::ChangeAccess::EraseUser& command);
// `value`: of the row, which may be unreadable.
Result<void> erase_credential(Txn& txn, const std::string& row, const std::string& value);
CommandResult apply_put_credential(Txn& txn, const proto::PutCredential& command);
CommandResult apply_delete_credential(Txn& txn, const proto::DeleteCredential& command);
CommandResult apply_found_cluster(Txn& txn, const proto::FoundCluster& command);

// apply_cluster.cc
CommandResult apply_found_trust(Txn& txn, const proto::FoundTrust& command);
CommandResult apply_put_token(Txn& txn, const proto::PutToken& command);
CommandResult apply_admit_node(Txn& txn, const proto::AdmitNode& command);

// apply_loss.cc
CommandResult apply_accept_loss(Txn& txn, const proto::AcceptLoss& command);
CommandResult apply_put_back(Txn& txn, const proto::PutBack& command);
CommandResult apply_found_blob(Txn& txn, const proto::FoundBlob& command);

// apply_rotation.cc
CommandResult apply_rotation(Txn& txn, const proto::Command& command);  // one of three
// The number of the cluster secret under which everything new is encrypted, and the refusal of a
// value that is encrypted under another one.
Result<std::uint32_t> present_secret(const Txn& txn);
proto::Answer refuse_secret();

// apply_level.cc
CommandResult apply_raise_level(Txn& txn, const proto::RaiseLevel& command);
// Returns the cluster's format level.
Result<std::uint32_t> load_level(const Txn& txn);

// apply_layout.cc
CommandResult apply_set_layout(Txn& txn, const proto::SetLayout& command);
CommandResult apply_count_blobs(Txn& txn, const proto::CountBlobs& command);
CommandResult apply_settle_slots(Txn& txn, const proto::SettleSlots& command);
CommandResult apply_set_profile(Txn& txn, const proto::SetProfile& command);
CommandResult apply_set_reencode(Txn& txn, const proto::SetReencode& command);

// apply_reencode.cc
CommandResult apply_fill_slots(Txn& txn, const proto::FillSlots& command);
CommandResult apply_replace_blob(Txn& txn, const proto::ReplaceBlob& command);

// apply_recovery.cc
Result<proto::Recoveries> load_recoveries(const Txn& txn);
// `voter` is the id of the node that continues as the only voter.
Result<void> apply_recovery(Txn& txn, const proto::Recovery& recovery, std::string_view voter);
CommandResult apply_readmit_node(Txn& txn, const proto::ReadmitNode& command);

// apply_cluster_nodes.cc
CommandResult apply_update_node(Txn& txn, const proto::UpdateNode& command);
CommandResult apply_set_leaving(Txn& txn, const proto::SetLeaving& command);
CommandResult apply_remove_node(Txn& txn, const proto::RemoveNode& command);
// Makes `node` a member; it has been judged by check_new_member().
void put_new_node(Txn& txn, proto::Node node);
// Refuses a node that joins or rejoins if its release does not know the cluster's format level.
Result<std::optional<proto::Answer>> judge_release(const Txn& txn, const proto::Node& node);
// Refuses a new member that is malformed or of too old a release, whose name is taken, or that is
// one too many.
Result<std::optional<proto::Answer>> check_new_member(const Txn& txn, const proto::Node& node);
// nullopt: there is none of this id. kContradiction when its row is another node's.
Result<std::optional<proto::Node>> load_member(const Txn& txn, const base::NodeId& id);
// Takes over what a member says about itself: name, host, zone, capacity, addresses, version.
CommandResult update_member(Txn& txn, proto::Node member, const proto::Node& said);
// Whether `ids` has every member.
Result<bool> are_all_members(const Txn& txn,
                             const google::protobuf::RepeatedPtrField<std::string>& ids);

}  // namespace hamster::meta
