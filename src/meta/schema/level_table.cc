#include "meta/schema/level_table.h"

#include <google/protobuf/descriptor.h>

#include <ranges>

#include "proto/commands.pb.h"

namespace hamster::meta {

namespace {

struct LevelRow {
    std::uint32_t level;
    // A message or an enum. Or "Command.x": then the row is about the command x and its message.
    std::string_view type;
    std::string_view names;  // of its fields or values, with spaces between
};

// New rows go to the end. The rows of a released level never change.
constexpr LevelRow kLevelRows[] = {
    // Level 1, release 0.1.0
    {1, "Command", "request_id stamp_ms"},
    {1, "Command.abort_upload", "bucket_id key upload_id"},
    {1, "Command.admit_node", "token_id secret_hash node"},
    {1, "Command.complete_upload",
     "bucket_id key upload_id parts precondition checksum expected_size"},
    {1, "Command.create_bucket", "name bucket_id owner region"},
    {1, "Command.create_upload", "upload"},
    {1, "Command.delete_bucket", "bucket_id"},
    {1, "Command.delete_credential", "access_key_id"},
    {1, "Command.delete_object", "bucket_id key version_id precondition"},
    {1, "Command.delete_user", "user_id"},
    {1, "Command.drop_garbage", "blob_ids"},
    {1, "Command.fill_slots", "filled"},
    {1, "Command.found_cluster", "info"},
    {1, "Command.found_trust", "trust founder"},
    {1, "Command.put_credential", "credential"},
    {1, "Command.put_object", "bucket_id key precondition version new_blobs shared_blobs"},
    {1, "Command.put_part", "bucket_id key upload_id part new_blobs shared_blobs"},
    {1, "Command.put_tags", "bucket_id key version_id tags"},
    {1, "Command.put_token", "token"},
    {1, "Command.put_user", "user"},
    {1, "Command.remove_node", "node_id lost"},
    {1, "Command.replace_blob", "blob_id by"},
    {1, "Command.set_layout", "expected_version k m table"},
    {1, "Command.set_leaving", "node_id leaving"},
    {1, "Command.set_profile", "pinned"},
    {1, "Command.set_reencode", "reencode"},
    {1, "Command.settle_slots", "settled"},
    {1, "Command.update_node", "node"},
    {1, "Answer", "status detail etag version_id modified_ms delete_marker checksum size"},
    {1, "Answer.Status",
     "OK NO_SUCH_BUCKET BUCKET_ALREADY_EXISTS BUCKET_ALREADY_OWNED_BY_YOU BUCKET_NOT_EMPTY "
     "NO_SUCH_KEY NO_SUCH_VERSION PRECONDITION_FAILED NO_SUCH_UPLOAD INVALID_PART "
     "INVALID_PART_ORDER ENTITY_TOO_SMALL BLOB_GONE BAD_CHECKSUM NO_SUCH_USER USER_EXISTS "
     "NO_SUCH_CREDENTIAL SIZE_MISMATCH TOO_MANY_BUCKETS UNKNOWN_COMMAND INVALID_REQUEST "
     "KEY_NOT_FOUND_FOR_IF_MATCH REQUEST_EXPIRED USER_OWNS_BUCKETS NODE_EXISTS NODE_REMOVED "
     "NO_SUCH_TOKEN TOKEN_EXPIRED TOKEN_USED NO_SUCH_NODE NODE_NOT_EMPTY NODE_LEAVING "
     "TRUST_EXISTS LAYOUT_CHANGED TOO_FEW_SHARDS PROFILE_IMPOSSIBLE"},
    {1, "Applied", "index stamp_ms requests_from_ms chain term"},
    {1, "Blob", "size k m slice_bytes references created_ms holder missing logical placed"},
    {1, "BlobsHeld", "blobs"},
    {1, "Bucket", "bucket_id name created_ms owner region"},
    {1, "BucketCounters", "objects bytes versions uploads"},
    {1, "Checksum", "algorithm value type"},
    {1, "ChecksumAlgorithm",
     "CHECKSUM_NONE CHECKSUM_CRC32 CHECKSUM_CRC32C CHECKSUM_CRC64NVME CHECKSUM_SHA1 "
     "CHECKSUM_SHA256"},
    {1, "ChecksumType",
     "CHECKSUM_TYPE_UNSPECIFIED CHECKSUM_TYPE_COMPOSITE CHECKSUM_TYPE_FULL_OBJECT"},
    {1, "ClusterInfo", "cluster_id format created_ms"},
    {1, "CompletedPart", "number etag checksum"},
    {1, "Credential", "access_key_id user_id sealed_secret created_ms"},
    {1, "Current",
     "size modified_ms etag storage_class checksum_algorithm checksum_type owner version_id"},
    {1, "Entry", "term index kind payload chain"},
    {1, "Entry.Kind", "COMMAND NOOP CONFIGURATION"},
    {1, "FillSlots.Filled", "blob_id slot node version"},
    {1, "FinishedUpload", "bucket_id key finished_ms aborted parts_hash answer"},
    {1, "Garbage", "since_ms blob"},
    {1, "GeometryCount", "blobs bytes"},
    {1, "JoinToken", "token_id secret_hash expires_ms used_by"},
    {1, "Layout", "version k m width unsettled pinned reencode"},
    {1, "NewBlob", "blob_id geometry sealed_ms layout_version"},
    {1, "Node",
     "node_id name host zone capacity_bytes address version s3_address joined_ms token_id "
     "public_key leaving replaces"},
    {1, "ObjectHeaders",
     "content_type cache_control content_disposition content_encoding content_language expires "
     "user_metadata tags storage_class website_redirect"},
    {1, "Pair", "name value"},
    {1, "Part", "number blob_id size md5 checksum modified_ms"},
    {1, "PartitionLayout", "version nodes sources"},
    {1, "Precondition", "if_none_match_any if_match_etag if_match_modified_ms if_match_size"},
    {1, "Reencode", "k m since_ms bytes_at_start"},
    {1, "RemovedNode", "name removed_ms"},
    {1, "SettleSlots.Settled", "partition slot node version"},
    {1, "Source", "slot node"},
    {1, "Trust", "ca_certificate sealed_ca_key founder"},
    {1, "Upload",
     "upload_id bucket_id key initiated_ms owner headers checksum_algorithm checksum_type"},
    {1, "User", "user_id name disabled created_ms"},
    {1, "Version",
     "version_id delete_marker size modified_ms etag checksum headers parts multipart owner "
     "order noncurrent"},

    // Level 2, release 0.2.0
    {2, "Command", "level"},
    {2, "Command.raise_level", "level release members"},
    {2, "Answer.Status", "CONTRADICTION"},
    {2, "Applied", "contradictions own"},
    {2, "Applied.Own", "sum summed_index is_sum_partial copied_index agreed_index"},
    {2, "Contradiction", "index stamp_ms detail"},
    {2, "Level", "level release"},

    // Level 3, release 0.3.0
    {3, "Command.count_blobs", "limit"},
    {3, "Command.put_bucket_setting", "bucket_id kind setting"},
    {3, "BucketSetting", "tags cors"},
    {3, "BucketTags", "tags"},
    {3, "ChecksumAlgorithm",
     "CHECKSUM_SHA512 CHECKSUM_MD5 CHECKSUM_XXHASH64 CHECKSUM_XXHASH3 CHECKSUM_XXHASH128"},
    {3, "Cors", "rules"},
    {3, "Cors.Rule", "id origins methods headers exposed max_age_seconds"},
    {3, "CountedBlobs", "last"},
    {3, "CreateBucket", "settings"},
    {3, "Reencode", "only_without_parity"},

    // Level 4, release 0.4.0
    {4, "Command.put_legal_hold", "bucket_id key version_id is_on"},
    {4, "Command.put_retention", "bucket_id key version_id retention bypass_governance"},
    {4, "Command.set_object_lock", "bucket_id lock"},
    {4, "Command.set_versioning", "bucket_id versioning"},
    {4, "Answer.Status", "OBJECT_LOCKED NO_OBJECT_LOCK INVALID_BUCKET_STATE"},
    {4, "Blob", "hash"},
    {4, "Bucket", "versioning lock"},
    {4, "BucketCounters", "versioning lock"},
    {4, "CreateBucket", "object_lock"},
    {4, "DeleteObject", "owner bypass_governance"},
    {4, "LegalHold", "LEGAL_HOLD_NEVER LEGAL_HOLD_ON LEGAL_HOLD_OFF"},
    {4, "ObjectLock", "mode days years"},
    {4, "Retention", "mode until_ms"},
    {4, "RetentionMode", "RETENTION_NONE RETENTION_GOVERNANCE RETENTION_COMPLIANCE"},
    {4, "Upload", "retention legal_hold"},
    {4, "Version", "retention legal_hold"},
    {4, "Versioning", "VERSIONING_NEVER VERSIONING_ENABLED VERSIONING_SUSPENDED"},

    // Level 5, release 0.5.0
    {5, "Command", "steady_ms"},
    {5, "Command.accept_time", "until_ms"},
    {5, "Command.disable_master_key", "name disabled"},
    {5, "Command.drop_master_versions", "name"},
    {5, "Command.expire", "limit allows_short_days"},
    {5, "Command.put_master_key", "name number sealed"},
    {5, "Command.reseal", "master version bodies"},
    {5, "Answer", "ended"},
    {5, "Answer.Status", "MASTER_KEY_CHANGED"},
    {5, "Applied", "lock_ms"},
    {5, "Blob", "seal"},
    {5, "Bucket", "has_lifecycle"},
    {5, "BucketCounters", "has_lifecycle"},
    {5, "BucketSetting", "lifecycle encryption"},
    {5, "Bypass", "times first_ms last_ms last_key last_version is_deleted"},
    {5, "DeleteObject", "by"},
    {5, "Encryption", "kind key_check key_id has_bucket_key"},
    {5, "Encryption.Kind", "NONE AES256 CLIENT KMS"},
    {5, "Lifecycle", "rules day_ms smallest_transition"},
    {5, "Lifecycle.Rule",
     "id is_enabled form prefix tags larger_than smaller_than days date_ms lone_markers "
     "noncurrent_days newer_versions upload_days"},
    {5, "Lifecycle.Rule.Form", "ONE AND PREFIX"},
    {5, "Look", "key id since_ms is_at_uploads"},
    {5, "MasterKey", "name disabled versions"},
    {5, "MasterKey.Version", "number sealed created_ms bodies"},
    {5, "PutRetention", "by"},
    {5, "Reseal.Resealed", "blob_id old_key key"},
    {5, "Retention", "since_ms"},
    {5, "Seal", "key master version is_clients length_tag"},
    {5, "Upload", "encryption"},
    {5, "Version", "held_since_ms encryption"},

    // Level 6, release 0.6.0
    {6, "Command.advance_rotation", "other members"},
    {6, "Command.begin_rotation",
     "what present next instead_of ca_certificate sealed_ca_key secret"},
    {6, "Command.change_access", "revision put erase put_key erase_key key_status"},
    {6, "Command.put_object_acl", "bucket_id key version_id acl"},
    {6, "Command.put_session", "credential"},
    {6, "Command.reseal_secrets", "secrets"},
    {6, "Command.set_cluster_settings", "settings"},
    {6, "Command.set_encryption", "encryption"},
    {6, "Acl", "grants"},
    {6, "Acl.Grant", "permission grantee user"},
    {6, "Acl.Grantee", "USER EVERYBODY SIGNERS"},
    {6, "Acl.Permission", "NOTHING READ WRITE READ_ACP WRITE_ACP FULL_CONTROL"},
    {6, "Answer.Status", "ENCRYPTION_WANTED ACCESS_CHANGED ROTATION_CHANGED SECRET_CHANGED"},
    {6, "Bucket", "has_policy has_acls"},
    {6, "BucketPolicy", "document"},
    {6, "BucketSetting", "policy public_access ownership acl"},
    {6, "ChangeAccess.KeyStatus", "access_key_id is_inactive"},
    {6, "ClusterEncryption", "is_on covers_existing"},
    {6, "ClusterSecret", "number mark"},
    {6, "ClusterSettings", "new_buckets blocks_public_access"},
    {6, "Credential", "is_inactive expires_ms policy session secret"},
    {6, "Entity",
     "kind id name path created_ms description tags inline_policies attached groups "
     "lacks_own_buckets is_of_account trust_policy max_session_s versions default_version "
     "last_version issuer audiences thumbprints is_approved keys"},
    {6, "Entity.Kind", "NO_KIND USER GROUP ROLE POLICY PROVIDER"},
    {6, "Entity.PolicyVersion", "number document created_ms"},
    {6, "KeySession", "kind name role_id parent_key policy attached facts issued_ms"},
    {6, "KeySession.Kind", "NO_KIND USER ROLE FEDERATED"},
    {6, "MasterKey.Version", "outside secret"},
    {6, "Ownership", "rule is_deleted"},
    {6, "Ownership.Rule", "ENFORCED PREFERRED WRITER"},
    {6, "PublicAccess", "blocks_acls ignores_acls blocks_policy restricts_bucket is_deleted"},
    {6, "PutMasterKey", "outside secret"},
    {6, "Reencode", "encrypts"},
    {6, "ResealSecrets.Resealed", "old sealed"},
    {6, "Rotation", "what other is_in_use resealed_to resealed ca_certificate sealed_ca_key"},
    {6, "Rotation.What", "NOTHING SECRET CA"},
    {6, "SetReencode", "stops_encrypting"},
    {6, "Trust", "secret"},
    {6, "Upload", "acl"},
    {6, "User", "entity"},
    {6, "Version", "acl"},

    // Level 7, release 0.7.0
    {7, "Command.accept_loss", "bucket_id key version_id blob_ids"},
    {7, "Command.found_blob", "blob_id"},
    {7, "Command.note_backup", "backup"},
    {7, "Command.put_back", "bucket_id key version_id replace goes_on"},
    {7, "Command.readmit_node", "node"},
    {7, "Command.release_bucket", "bucket_id recoveries"},
    {7, "Answer.Status", "SETTING_CHANGED KEY_CHANGED"},
    {7, "Applied", "changed_ms"},
    {7, "Backup", "index state_ms node"},
    {7, "BackupState", "newest rewritten master_key secret"},
    {7, "BackupState.Change", "last_index since_ms"},
    {7, "Blob", "lost_ms"},
    {7, "BucketCounters", "settled_recoveries"},
    {7, "BucketRelease", "first end at_ms bucket"},
    {7, "ChangeAccess", "put_user erase_user"},
    {7, "ChangeAccess.EraseUser", "user_id keys"},
    {7, "FinishedUpload", "start"},
    {7, "KeySession", "asked_by provider_id root_mark caller"},
    {7, "Loss", "bucket key version_id events"},
    {7, "Loss.Event", "kind at_ms blobs bytes"},
    {7, "Loss.Event.Kind", "ACCEPTED PUT_BACK"},
    {7, "Node", "leaves_for_removal is_awaited"},
    {7, "Recoveries", "all"},
    {7, "Recovery", "id at_ms state_ms state_index node source"},
    {7, "Recovery.Source", "STORE CHECKPOINT BACKUP"},
    {7, "SessionCounts", "spans"},
    {7, "SessionCounts.Span", "until_ms keys"},
    {7, "SetClusterSettings", "instead_of"},
    {7, "SetLeaving", "is_for_removal"},
    {7, "SetReencode", "instead_of"},
    {7, "Upload", "start is_checksum_unasked key_changes"},
    {7, "UploadStart", "by facts"},
    {7, "UploadWatch", "uploads changes"},

    // Level 8, release 0.8.0
    {8, "ClusterSettings", "max_retention"},
    {8, "RetentionLimit", "days years"},
    {8, "Command.count_usage", "limit"},
    {8, "Command.set_quota", "bucket_id user_id limits"},
    {8, "Answer.Status", "QUOTA_EXCEEDED STILL_COUNTING"},
    {8, "BucketCounters", "usage has_quota"},
    {8, "BucketUsage", "owner markers locked_bytes counted_to"},
    {8, "LockedBytes", "bytes"},
    {8, "Quota", "bytes objects requests_per_s bytes_per_s"},
    {8, "Usage",
     "buckets uncounted_buckets objects versions markers uploads bytes locked_bytes has_quota"},
    {8, "UsageProgress", "stage next_bucket unlocked_to"},
    {8, "UsageProgress.Stage", "BUCKETS VERSIONS DONE"},

    {9, "Command.end_session", "session_id until_ms now_ms"},
    {9, "Entity", "sign_in"},
    {9, "SignIn", "client_id sealed_secret secret roles scopes label"},

    // Level 11, release 0.11.0
    {11, "Command", "caller"},
    {11, "Command.begin_restore", "bucket_id to_ms prefix asked expected_keys"},
    {11, "Command.step_restore",
     "bucket_id id after done_to is_last keys unchanged unknown_before_ms"},
    {11, "Command.stop_restore", "bucket_id id"},
    {11, "Command.delete_target", "name"},
    {11, "Command.move_cursor", "name done_to error begun skips"},
    {11, "Command.note_operation", "subject"},
    {11, "Command.put_target", "target begins_anew instead_of"},
    {11, "Command.trim_feed", ""},
    {11, "Answer.Status", "NO_SUCH_TARGET RESTORE_CHANGED"},
    {11, "AuditExport",
     "is_off bucket prefix public_key access_key_id region is_virtual_hosted lock"},
    {11, "Bucket", "records_reads"},
    {11, "BucketSetting", "notifications audit_reads"},
    {11, "Caller", "cause operation via user user_id access_key client proxy request_id details"},
    {11, "Cause", "CAUSE_CLUSTER CAUSE_REQUEST CAUSE_LIFECYCLE CAUSE_RESTORE CAUSE_EXPORT"},
    {11, "ClusterSettings", "feed_bytes feed_age_ms"},
    {11, "Delivery", "number type rule"},
    {11, "EventType",
     "EVENT_NONE EVENT_TEST EVENT_CREATED_PUT EVENT_CREATED_POST EVENT_CREATED_COPY "
     "EVENT_CREATED_MULTIPART EVENT_REMOVED EVENT_REMOVED_MARKER_CREATED EVENT_EXPIRED "
     "EVENT_EXPIRED_MARKER_CREATED EVENT_TAGS_PUT EVENT_TAGS_DELETED EVENT_ACL_PUT "
     "EVENT_RETENTION_PUT EVENT_LEGAL_HOLD_PUT"},
    {11, "FeedCursor",
     "done_to done_ms queued done lost lost_ms error failing_since_ms begun skipped"},
    {11, "FeedHead",
     "next chain bytes_so_far first chain_before bytes_before trim_at_bytes trim_at_ms"},
    {11, "FeedRecord",
     "sequence time_ms kind cause operation via user user_id access_key client request_id bucket "
     "key version_id bucket_id size etag retention retain_until_ms legal_hold made_ms replaced_ms "
     "bypassed_governance restored_version_id subject value is_removed proxy details error count"},
    {11, "FeedRecord.Kind",
     "CLUSTER RECOVERED OBJECT_PUT OBJECT_DELETED MARKER_PUT MARKER_DELETED OBJECT_TAGS OBJECT_ACL "
     "RETENTION LEGAL_HOLD BUCKET_CREATED BUCKET_DELETED BUCKET_SETTING USER KEY GROUP ROLE POLICY "
     "PROVIDER SESSION RESTORE REFUSED SIGN_IN READ LEFT_OUT"},
    {11, "FeedRow", "record chain bytes_so_far"},
    {11, "FeedTarget", "name created_ms url ca sealed_secrets secret webhook audit_export"},
    {11, "Notifications", "rules skips_test"},
    {11, "Notifications.Rule",
     "id webhook types prefix suffix form arn events other_prefix other_suffix"},
    {11, "Notifications.Rule.Form", "QUEUE TOPIC FUNCTION"},
    {11, "Recovery", "feed_end feed_next"},
    {11, "FeedHead", "last_gone_ms"},
    {11, "Restore",
     "id bucket_id to_ms prefix asked expected_keys caller began_ms state ended_ms done_to counts "
     "left_out unknown_before_ms"},
    {11, "Restore.Counts", "restored restored_bytes deleted unchanged removed lost written"},
    {11, "Restore.LeftOut", "key outcome"},
    {11, "Restore.Outcome", "RESTORED DELETED REMOVED LOST WRITTEN"},
    {11, "Restore.State", "RUNNING DONE STOPPED SUSPENDED"},
    {11, "StepRestore.Key", "key outcome newest version_id"},
    {11, "TargetSecrets", "url token signing_key secret_access_key"},
    {11, "Webhook", "dialect has_token is_signed is_named_on_node"},
    {11, "Webhook.Dialect", "AWS MINIO"},

    // Level 12, release 0.12.0
    {12, "Command.follow_foreign", "bucket_id key foreign tags retention legal_hold"},
    {12, "Command.put_remote", "remote instead_of"},
    {12, "Command.delete_remote", "name"},
    {12, "Command.sweep_link", "link begins limit"},
    {12, "Command.settle_copies", "link items error epoch"},
    {12, "Command.begin_import", "job source findings"},
    {12, "Command.step_import", "number steps progress buckets findings state"},
    {12, "Command.steer_import", "number stops bytes_per_s"},
    {12, "Command.rest_lifecycle", "bucket_id rests"},
    {12, "Answer", "origin_version"},
    {12, "Answer.Status",
     "ALREADY_THERE VERSION_DIFFERS NO_SUCH_REMOTE REMOTE_IN_USE NO_SUCH_LINK IMPORT_CHANGED"},
    {12, "Bucket", "has_replication has_foreign_ids lifecycle_rests"},
    {12, "BucketCounters", "has_replication has_foreign_ids lifecycle_rests"},
    {12, "BucketSetting", "replication replicas"},
    {12, "Cause", "CAUSE_IMPORT CAUSE_REPLICATION"},
    {12, "CompleteUpload", "foreign"},
    {12, "Copy", "link state remote_version"},
    {12, "Copy.State", "DONE STALE GIVEN_UP"},
    {12, "Current", "origin_version shows_ms"},
    {12, "FeedRecord", "origin_version"},
    {12, "Finding", "kind bucket key version text"},
    {12, "Finding.Kind", "NOT_KEPT LEFT_OUT MISSING DIFFERENT DELETED_AT_SOURCE WRITTEN_HERE NOTE"},
    {12, "Foreign", "origin modified_ms etag checksum older newer is_one_piece as_of"},
    {12, "Import",
     "number url buckets is_dry_run bytes_per_s parallel caller began_ms state ended_ms steps "
     "stepped_ms findings progress"},
    {12, "Import.State", "RUNNING DONE STOPPED FAILED"},
    {12, "ImportBucket",
     "name region versioning has_lock was_here is_left_out counts settings source_digest "
     "own_digest"},
    {12, "ImportCounts",
     "keys versions markers bytes new_versions new_bytes copied copied_bytes updated unchanged "
     "left_out locked equal equal_bytes missing different deleted_at_source written_here not_kept"},
    {12, "ImportProgress",
     "stage bucket done_to buckets counts source_kind error failing_since_ms bytes_per_s "
     "versions_per_s seconds_left"},
    {12, "ImportProgress.Stage", "SURVEY COPY COMPARE"},
    {12, "Link",
     "number bucket_id bucket remote remote_bucket created_ms tickets waits_from owed owed_bytes "
     "failed copied given_up copied_ms error failing_since_ms epoch sweep swept_key swept_place"},
    {12, "Link.Sweep", "NO_SWEEP NEW ALL"},
    {12, "Origin", "way version shows_ms"},
    {12, "Origin.Way", "IMPORT REPLICATION"},
    {12, "Owed", "ticket changes since_ms size is_null failure"},
    {12, "PutBucketSetting", "instead_of"},
    {12, "PutObject", "foreign"},
    {12, "PutPart", "is_foreign"},
    {12, "Remote",
     "name created_ms url ca region is_virtual_hosted access_key_id sealed_secret secret "
     "bytes_per_s is_named_on_node"},
    {12, "Replicas", "user_id follows_unlocks"},
    {12, "Replication", "rules role"},
    {12, "Replication.Rule",
     "id is_enabled priority form prefix tags copies_markers skips_existing remote bucket arn "
     "echoed link since_ms"},
    {12, "SettleCopies.Item", "key place ticket changes outcome remote_version failure"},
    {12, "SettleCopies.Outcome", "DONE FAILED DROPPED GIVEN_UP"},
    {12, "Turn", "key place"},
    {12, "Upload", "foreign"},
    {12, "Version", "origin copies is_of_lifecycle as_of arrived_ms"},

    {13, "Baton", "cluster_id count value previous warrant noted_ms refused_ms peer"},
    {13, "BatonAnswer", "is_taken count"},
    {13, "BatonOffer", "baton insists"},
    {13, "Command.put_baton", "name baton instead_of"},
    {13, "Allowance", "unlocks tags public_acls deletes"},
    {13, "Answer.Status", "SITE_READ_ONLY"},
    {13, "BucketCounters", "pairing shared"},
    {13, "Command.link_site", "bucket_ids"},
    {13, "Command.steer_site_bucket", "bucket_id allowance decision changed"},
    {13, "Foreign", "site"},
    {13, "FromSite", "owner acl rules pairing tags_publish"},
    {13, "Link", "pairing"},
    {13, "Replication.Rule", "pairing"},
    {13, "SiteBucket",
     "bucket_id pairing allowance waiting refused changed is_in_review reviewed_to decision "
     "decided_to refused_rules kinds since_ms"},
    {13, "SiteBucket.Decision", "NO_DECISION ACCEPT REFUSE ACCEPT_REFUSED"},
    {13, "Version", "pairing"},
    {13, "Withheld", "change kinds index is_refused"},
    {13, "ChangeDates", "tags_ms hold_ms retention_ms shortened_ms"},
    {13, "ChangeSite.Step",
     "NO_STEP LEAD FOLLOW MEET SET_REMOTE LEAVE_OUT TAKE_IN BEGIN_HAND_OVER END_HAND_OVER "
     "BEGIN_TAKE_BACK END_TAKE_BACK YIELD PROMOTE UNPAIR"},
    {13, "Command.change_site",
     "step revision pairing remote key peer generation bucket changed turn"},
    {13, "Command.note_site", "pairing turn report error asks"},
    {13, "Site",
     "role revision generation pairing peer last_peer paired_ms role_ms was_first left_out former"},
    {13, "Site.Former", "pairing peer was_promoted"},
    {13, "Site.Role", "ALONE FIRST SECOND HANDING_OVER HANDED_OVER TAKING_BACK REPLACED"},
    {13, "SiteNews", "turn report heard_ms error failing_since_ms asked"},
    {13, "Finding", "difference"},
    {13, "Finding.Kind", "TO_REMOVE REMOVED"},
    {13, "Command.note_comparison", "link differences is_whole doubts mendable"},
    {13, "Command.renew_current", "bucket_id key"},
    {13, "Link", "doubts doubts_cleared differences verified_ms mended_ms mendable"},
    {13, "Remote", "accepted"},
    {13, "SweepLink", "mends"},
    {13, "Command", "follows_at"},
    {13, "Command.hear_description", "changes"},
    {13, "Command.note_following", "marks differences decisions state bucket_id owner"},
    {13, "Difference", "subject digest sort decision since_ms kind name what why now proposed"},
    {13, "Difference.Decision", "OPEN ACCEPTED REFUSED"},
    {13, "Difference.Sort", "WAITS CONFLICT NOTE"},
    {13, "FollowedMark", "id pairing origin recovered_ms is_kept"},
    {13, "FollowedState",
     "pairing recovered_ms revision sum waiting refused conflicts first_conflicts removed "
     "removed_since_ms"},
    {13, "Following", "revision was_first pairing sum is_whole bytes state"},
    {13, "HeardChanges", "base items whole"},
    {13, "HeardItem", "name digest item sealed_secret"},
    {13, "Foreign", "changed recovered_ms"},
    {13, "Import", "accepted mirrors shown_by takes_unmarked fetches_back"},
    {13, "ImportCounts", "undecided accepted to_remove removed"},
    {13, "ImportProgress", "undecided"},
    {13, "ImportProgress.Stage", "REMOVE"},
    {13, "Origin", "source"},
    {13, "Remote", "token_bytes"},
    {13, "SteerImport", "source"},
    {13, "Version", "changed followed"},
    {14, "Alteration", "bucket at_ms"},
    {14, "BucketCounters", "receipts"},
    {14, "Foreign", "link_mark"},
    {14, "Link", "receipts"},
    {14, "NoteComparison", "adds_doubt"},
    {14, "Receipts", "mark count"},
    {14, "SettleCopies", "went_back"},
    {14, "SettleCopies.Item", "receipts"},
    {14, "SiteNews", "alterations"},
    {14, "Command", "copy"},
    {14, "Following", "unsent"},
    {14, "NoteSite", "followed"},
    {14, "Recoveries", "moves"},
    {14, "Site", "left_pairing"},
    {14, "UnsentChange", "id revision"},
    {14, "DeleteObject", "is_forced"},

    {14, "Command.note_key_uses", "uses"},
    {14, "Command.note_share", "bucket key version_id signer ends"},
    {14, "ChangeAccess", "key_name"},
    {14, "ChangeAccess.KeyName", "access_key_id name"},
    {14, "ChangeAccess.KeyStatus", "stopped_ms"},
    {14, "Credential", "name stopped_ms use"},
    {14, "FeedRecord.Kind", "SHARE"},
    {14, "KeySession", "stop_mark"},
    {14, "KeyUse", "last_ms service is_brought"},
    {14, "NoteKeyUses.Use", "access_key_id created_ms at_ms service"},
    {14, "User", "stopped_ms"},
};

}  // namespace

std::string short_name(std::string_view full_name) {
    return std::string(
        full_name.substr(proto::Command::descriptor()->file()->package().size() + 1));
}

std::vector<NamedLevel> named_levels() {
    constexpr std::string_view kCommand = "Command.";
    std::vector<NamedLevel> out;
    for (const LevelRow& row : kLevelRows) {
        std::string type(row.type);
        if (type.starts_with(kCommand)) {
            out.push_back({type, row.level});
            const auto* body =
                proto::Command::descriptor()->FindFieldByName(type.substr(kCommand.size()));
            if (body == nullptr || body->message_type() == nullptr) continue;  // the test says so
            type = short_name(body->message_type()->full_name());
        }
        for (const auto name : std::views::split(row.names, ' ')) {
            out.push_back({type + "." + std::string(name.begin(), name.end()), row.level});
        }
    }
    return out;
}

}  // namespace hamster::meta
