#include "meta/apply/apply.h"

#include <algorithm>
#include <limits>

#include "base/assert.h"
#include "base/encoding.h"
#include "base/planted.h"
#include "meta/apply/disk_rows.h"
#include "meta/apply/handlers.h"
#include "meta/apply/room_check.h"
#include "meta/apply/shell_only.h"
#include "meta/blobs/master_keys.h"
#include "meta/blobs/references.h"
#include "meta/buckets/finished_uploads.h"
#include "meta/buckets/object_acl.h"
#include "meta/buckets/recovery_hold.h"
#include "meta/buckets/refusal_count.h"
#include "meta/feed/alerts.h"
#include "meta/feed/append.h"
#include "meta/feed/command_record.h"
#include "meta/feed/moves.h"
#include "meta/feed/targets.h"
#include "meta/iam/apply_grants.h"
#include "meta/iam/handlers.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/limits.h"
#include "meta/schema/old_levels.h"
#include "meta/system/backup_state.h"
#include "meta/system/system_rows.h"
#include "meta/transfer/backup_restores.h"
#include "meta/transfer/backups.h"
#include "meta/transfer/fencing_tokens.h"
#include "meta/transfer/imports.h"
#include "meta/transfer/link_divergence.h"
#include "meta/transfer/links.h"
#include "meta/transfer/remotes.h"
#include "meta/transfer/replica_accounting.h"
#include "meta/transfer/restored_store.h"
#include "meta/transfer/site.h"
#include "meta/transfer/site_guard.h"
#include "meta/transfer/site_settings.h"
#include "meta/transfer/transferred_versions.h"
#include "meta/transfer/withheld.h"
#include "meta/txn/txn.h"
#include "proto/raft.pb.h"
#include "raft/core.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;
using Command = proto::Command;

constexpr std::uint64_t kMaxStampMs = (std::uint64_t{1} << 48) - 1;  // what a UUIDv7 can hold

// One switch, so that the compiler names a case that is missing.
// NOLINTNEXTLINE(readability-function-size)
CommandResult dispatch(Txn& txn, const Command& command) {
    switch (command.body_case()) {
        case Command::kCreateBucket:
            return apply_create_bucket(txn, command);
        case Command::kDeleteBucket:
            return apply_delete_bucket(txn, command.delete_bucket(), command.caller());
        case Command::kPutObject:
            return apply_put_object(txn, command.put_object());
        case Command::kDeleteObject:
            return apply_delete_object(txn, command.delete_object(), command.caller(),
                                       command.room());
        case Command::kPutTags:
            return apply_put_tags(txn, command.put_tags());
        case Command::kCreateUpload:
            return apply_create_upload(txn, command.create_upload());
        case Command::kPutPart:
            return apply_put_part(txn, command.put_part());
        case Command::kCompleteUpload:
            return apply_complete_upload(txn, command.complete_upload());
        case Command::kAbortUpload:
            return apply_abort_upload(txn, command.abort_upload());
        case Command::kDropGarbage:
            return apply_drop_garbage(txn, command.drop_garbage());
        case Command::kPutUser:
            return apply_put_user(txn, command.put_user());
        case Command::kDeleteUser:
            return apply_delete_user(txn, command.delete_user());
        case Command::kPutCredential:
            return apply_put_credential(txn, command.put_credential());
        case Command::kDeleteCredential:
            return apply_delete_credential(txn, command.delete_credential());
        case Command::kFoundCluster:
            return apply_found_cluster(txn, command.found_cluster());
        case Command::kFoundTrust:
            return apply_found_trust(txn, command.found_trust());
        case Command::kPutToken:
            return apply_put_token(txn, command.put_token(), command.caller());
        case Command::kDeleteToken:
            return apply_delete_token(txn, command.delete_token());
        case Command::kAdmitNode:
            return apply_admit_node(txn, command.admit_node());
        case Command::kReadmitNode:
            return apply_readmit_node(txn, command.readmit_node());
        case Command::kUpdateNode:
            return apply_update_node(txn, command.update_node());
        case Command::kSetLeaving:
            return apply_set_leaving(txn, command.set_leaving());
        case Command::kRemoveNode:
            return apply_remove_node(txn, command.remove_node());
        case Command::kPutDisks:
            return apply_put_disks(txn, command.put_disks());
        case Command::kSetDiskState:
            return apply_set_disk_state(txn, command.set_disk_state());
        case Command::kRemoveDisk:
            return apply_remove_disk(txn, command.remove_disk());
        case Command::kSetLayout:
            return apply_set_layout(txn, command.set_layout());
        case Command::kSettleSlots:
            return apply_settle_slots(txn, command.settle_slots());
        case Command::kFillSlots:
            return apply_fill_slots(txn, command.fill_slots());
        case Command::kReplaceBlob:
            return apply_replace_blob(txn, command.replace_blob());
        case Command::kAcceptLoss:
            return apply_accept_loss(txn, command.accept_loss());
        case Command::kPutBack:
            return apply_put_back(txn, command.put_back());
        case Command::kFoundBlob:
            return apply_found_blob(txn, command.found_blob());
        case Command::kSetProfile:
            return apply_set_profile(txn, command.set_profile());
        case Command::kSetReencode:
            return apply_set_reencode(txn, command.set_reencode());
        case Command::kRaiseLevel:
            return apply_raise_level(txn, command.raise_level());
        case Command::kPutBucketSetting:
            return apply_put_bucket_setting(txn, command.put_bucket_setting(), command.caller());
        case Command::kCountBlobs:
            return apply_count_blobs(txn, command.count_blobs());
        case Command::kCountUsage:
            return apply_count_usage(txn, command.count_usage());
        case Command::kReceiveDescription:
            return apply_received_description(txn, command.receive_description());
        case Command::kRecordFollowing:
            return apply_record_following(txn, command.record_following());
        case Command::kSetQuota:
            return apply_set_quota(txn, command.set_quota());
        case Command::kSetVersioning:
            return apply_set_versioning(txn, command.set_versioning());
        case Command::kSetObjectLock:
            return apply_set_object_lock(txn, command.set_object_lock(), command.caller());
        case Command::kPutRetention:
            return apply_put_retention(txn, command.put_retention());
        case Command::kPutLegalHold:
            return apply_put_legal_hold(txn, command.put_legal_hold());
        case Command::kExpire:
            return apply_expire(txn, command.expire());
        case Command::kAcceptTime:
            return apply_accept_time(txn, command.accept_time());
        case Command::kResetDates:
            return apply_reset_dates(txn, command.reset_dates());
        case Command::kReleaseBucket:
            return apply_release_bucket(txn, command.release_bucket());
        case Command::kRecordBackup:
            return apply_record_backup(txn, command.record_backup());
        case Command::kRecordHistories:
            return apply_record_histories(txn, command.record_histories());
        case Command::kPutMasterKey:
            return apply_put_master_key(txn, command.put_master_key());
        case Command::kDisableMasterKey:
            return apply_disable_master_key(txn, command.disable_master_key());
        case Command::kReseal:
            return apply_reseal(txn, command.reseal());
        case Command::kDropMasterVersions:
            return apply_drop_master_versions(txn, command.drop_master_versions());
        case Command::kPutObjectAcl:
            return apply_put_object_acl(txn, command.put_object_acl(), command.room());
        case Command::kSetClusterSettings:
            return apply_set_cluster_settings(txn, command.set_cluster_settings(),
                                              command.caller());
        case Command::kChangeAccess:
            return apply_change_access(txn, command.change_access(), command.follows_at() != 0);
        case Command::kPutSession:
            return apply_put_session(txn, command.put_session());
        case Command::kEndSession:
            return apply_end_session(txn, command.end_session());
        case Command::kRecordGrants:
            return apply_record_grants(txn, command.record_grants());
        case Command::kRecordKeyUses:
            return apply_record_key_uses(txn, command.record_key_uses());
        case Command::kSetEncryption:
            return apply_set_encryption(txn, command.set_encryption());
        case Command::kBeginRotation:
        case Command::kAdvanceRotation:
        case Command::kResealSecrets:
            return apply_rotation(txn, command);
        case Command::kBeginRestore:
            return apply_begin_restore(txn, command.begin_restore(), command.caller());
        case Command::kStepRestore:
            return apply_step_restore(txn, command.step_restore());
        case Command::kStopRestore:
            return apply_stop_restore(txn, command.stop_restore());
        case Command::kRecordShare:
        case Command::kRecordOperation:  // its only effect is its record in the change feed
            return Answer{};
        case Command::kTrimFeed:
            if (command.room() != proto::ROOM_ENOUGH) {
                TRY(forget_finished_early(txn));
            }
            return apply_trim_feed(txn);
        case Command::kPutTarget:
            return apply_put_target(txn, command.put_target());
        case Command::kDeleteTarget:
            return apply_delete_target(txn, command.delete_target());
        case Command::kPutAlert:
            return apply_put_alert(txn, command.put_alert());
        case Command::kDeleteAlert:
            return apply_delete_alert(txn, command.delete_alert());
        case Command::kMoveCursor:
            return apply_move_cursor(txn, command.move_cursor());
        case Command::kUpdateTransferred:
            return apply_update_transferred(txn, command.update_transferred());
        case Command::kPutRemote:
            return apply_put_remote(txn, command.put_remote());
        case Command::kDeleteRemote:
            return apply_delete_remote(txn, command.delete_remote());
        case Command::kPutBackupPlan:
            return apply_put_backup_plan(txn, command);
        case Command::kDeleteBackupPlan:
            return apply_delete_backup_plan(txn, command);
        case Command::kAskForBackup:
            return apply_ask_for_backup(txn, command.ask_for_backup(), command.caller());
        case Command::kRecordBackupRun:
            return apply_record_backup_run(txn, command.record_backup_run());
        case Command::kStopBackup:
            return apply_stop_backup(txn, command);
        case Command::kForgetRepository:
            return apply_forget_repository(txn, command);
        case Command::kAddFormerStores:
            return apply_add_former_stores(txn, command);
        case Command::kBeginBackupRestore:
            return apply_begin_backup_restore(txn, command);
        case Command::kRecordBackupRestore:
            return apply_record_backup_restore(txn, command.record_backup_restore());
        case Command::kCancelBackupRestore:
            return apply_cancel_backup_restore(txn, command);
        case Command::kLinkSite:
            return apply_link_site(txn, command.link_site());
        case Command::kControlSiteBucket:
            return apply_control_site_bucket(txn, command.control_site_bucket());
        case Command::kSweepLink:
            return apply_sweep_link(txn, command.sweep_link());
        case Command::kPutFencingToken:
            return apply_put_fencing_token(txn, command.put_fencing_token());
        case Command::kSettleCopies:
            return apply_settle_copies(txn, command.settle_copies());
        case Command::kBeginImport:
            return apply_begin_import(txn, command.begin_import(), command.caller());
        case Command::kStepImport:
            return apply_step_import(txn, command.step_import());
        case Command::kControlImport:
            return apply_control_import(txn, command.control_import());
        case Command::kPauseLifecycle:
            return apply_pause_lifecycle(txn, command.pause_lifecycle());
        case Command::kRecordRestoredFrom:
            return apply_record_restored_from(txn, command);
        case Command::kMarkRestoredBucket:
            return apply_mark_restored_bucket(txn, command);
        case Command::kResumeSenders:
            return apply_resume_senders(txn);
        case Command::kRecordComparison:
            return apply_record_comparison(txn, command.record_comparison());
        case Command::kRenewCurrent:
            return apply_renew_current(txn, command.renew_current());
        case Command::kChangeSite:
            return apply_change_site(txn, command.change_site());
        case Command::kRecordSite:
            return apply_record_site(txn, command.record_site());
        case Command::BODY_NOT_SET:
            break;
    }
    return refuse(Answer::UNKNOWN_COMMAND, "this version does not know the command");
}

// Whoever builds a command checks the cluster's format level first. A command that is used too
// early would stop a replica that runs an older release.
CommandResult dispatch_at_level(Txn& txn, const Command& command) {
    if (command.level() > kFirstLevel) {
        TRY_ASSIGN(const std::uint32_t level, load_level(txn));
        if (command.level() > level) {
            return fail(Code::kContradiction,
                        "a command of level " + std::to_string(command.level()) +
                            " while the cluster is at " + std::to_string(level));
        }
    }
    TRY_ASSIGN(const auto barred, check_site_is_writable(txn, command));
    if (barred) return *barred;
    TRY_ASSIGN(const auto refusal, check_change_by_role(txn, command));
    if (refusal) return *refusal;
    TRY_ASSIGN(const auto needs_shell, check_shell_only(txn, command));
    if (needs_shell) return *needs_shell;
    TRY_ASSIGN(Answer counted, count_revision(txn, command));
    if (counted.status() != Answer::OK) return counted;
    // The record for the change feed (the audit log) is made first, while what the command removes
    // can still be named.
    TRY(record_command(txn, command));
    TRY_ASSIGN(Answer answer, dispatch(txn, command));
    if (answer.status() != Answer::OK) return answer;
    TRY(update_replica_accounting(txn, command));
    // This comes after the command, because only its changes show whether the metadata grows.
    TRY_ASSIGN(const auto no_room, check_room(txn, command));
    if (no_room) return *no_room;
    return answer;
}

// Results are cached for kRequestMemoryMs, and dropped with one range deletion for each time span.
// A queue drained row by row would make every later seek step over its tombstones.
void forget_requests(Txn& txn, proto::Applied& state) {
    if (txn.stamp_ms() < kRequestMemoryMs) return;
    const std::uint64_t bound = txn.stamp_ms() - kRequestMemoryMs;
    if (bound < state.requests_from_ms() + kRequestForgetStepMs) return;
    txn.erase_range(requests_since(state.requests_from_ms()), requests_since(bound));
    state.set_requests_from_ms(bound);
}

// Refuses an invalid request id. This refusal is not cached.
std::optional<Answer> check_request(const Txn& txn, const Command& command) {
    if (!is_known(command)) {
        return refuse(Answer::UNKNOWN_COMMAND, "this version does not know the command");
    }
    if (command.stamp_ms() > kMaxStampMs || command.request_id().size() != 16) {
        return refuse(Answer::INVALID_REQUEST, "malformed request id or stamp");
    }
    const std::uint64_t minted_ms = uuid_ms(command.request_id());
    // The cached result of such a request may be gone, so a retry could be applied twice.
    if (minted_ms + kRequestMemoryMs < txn.stamp_ms()) {
        return refuse(Answer::REQUEST_EXPIRED, "the request id is too old");
    }
    if (minted_ms > txn.stamp_ms() + kRequestAheadMs) {
        return refuse(Answer::INVALID_REQUEST, "the request id is not of this cluster time");
    }
    return std::nullopt;
}

// Turns the error about inconsistent rows, a "contradiction", into a refusal. Such rows are the
// same in every replica, so all refuse alike and none has to stop.
CommandResult refuse_contradiction(Txn& txn, CommandResult answer) {
    if (answer || answer.error().code != Code::kContradiction) return answer;
    txn.record_contradiction(answer.error());
    return refuse(Answer::CONTRADICTION, answer.error().context);
}

// Runs a command at most once: a retry with the same request id gets the cached result. `txn` then
// holds all changes of the command, or none if it was refused.
CommandResult answer_of(Txn& txn, proto::Applied& state, const Command& command) {
    if (auto refusal = check_request(txn, command)) return *refusal;
    const std::string row = request_row(*base::RequestId::from_bytes(command.request_id()));
    auto answer = txn.load<Answer>(row);
    if (answer && *answer) return **answer;
    auto judged =
        answer ? dispatch_at_level(txn, command) : CommandResult(std::unexpected(answer.error()));
    TRY_ASSIGN(auto known, refuse_contradiction(txn, std::move(judged)));
    if (known.status() != Answer::OK) txn.discard();
    // What follows is written after discard(), so it is stored for a refused command too.
    TRY(count_refused_removal(txn, command, known));
    // A "move" is a start of the cluster from a copy of its files.
    TRY(record_move(txn, command, known, state.stamp_ms()));
    TRY(append_records(txn, command));
    txn.put(row, known);
    forget_requests(txn, state);
    return known;
}

// Whether the command changes an object or its locks, which a recovery to an older state could
// lose.
bool changes_object(const Command& command) {
    return command.has_put_object() || command.has_complete_upload() ||
           command.has_delete_object() || command.has_put_retention() ||
           command.has_put_legal_hold() || command.has_step_restore() ||
           command.has_update_transferred();
}

// Lock time is the clock by which retention ends (schema/lock_clock.h). It starts at cluster time,
// never goes back, and never passes cluster time.
std::uint64_t lock_time_after(const proto::Applied& state, const Command& command,
                              std::uint64_t stamp_ms) {
    const std::uint64_t before = state.lock_ms() == 0 ? state.stamp_ms() : state.lock_ms();
    if (command.steady_ms() == 0) return state.lock_ms();
    return std::max(before, std::min(command.steady_ms(), stamp_ms));
}

Txn::Times times_in(const proto::Applied& state) {
    return {.stamp_ms = state.stamp_ms(), .lock_ms = state.lock_ms(), .dates = DateMap(state)};
}

Result<proto::Applied> parse_applied(const RowValue& bytes) {
    proto::Applied state;
    if (bytes && !state.ParseFromString(*bytes)) {
        return fail(Code::kCorrupt, "the metadata store does not say how far it has come");
    }
    return state;
}

void count_contradictions(Txn& txn, const EntryPosition& position, proto::Applied& state) {
    const Txn::SkippedContradictions& contradictions = txn.contradictions();
    if (contradictions.count == 0) return;
    state.set_contradictions(state.contradictions() + contradictions.count);
    proto::Contradiction last;
    last.set_index(position.index.value);
    last.set_stamp_ms(txn.stamp_ms());
    last.set_detail(contradictions.last);
    txn.put(system_row("contradiction"), last);
}

// Updates the checksum of the state. If an older release has applied entries without it, the sum
// restarts with the changes from here on, and is marked as partial.
Result<void> update_checksum(const Txn& txn, const EntryPosition& position, proto::Applied& state) {
    if (!txn.keeps_sum()) return {};
    TRY_ASSIGN(const std::uint64_t change, txn.change_of_sum());
    const bool goes_on = state.own().summed_index() == state.index();
    proto::Applied::Own& own = *state.mutable_own();
    own.set_sum(goes_on ? own.sum() + change : change);
    if (!goes_on) own.set_is_sum_partial(true);
    own.set_summed_index(position.index.value);
    return {};
}

// The changes of an entry are committed atomically with the applied index.
Result<void> commit(Txn& txn, const EntryPosition& position, proto::Applied state) {
    HAMSTER_ASSERT(position.index.value == state.index() + 1, position.index.value, state.index());
    TRY(update_checksum(txn, position, state));
    state.set_index(position.index.value);
    state.set_term(position.term.value);
    state.set_log_hash(position.log_hash);
    count_contradictions(txn, position, state);
    txn.put(system_row("applied"), state);
    return txn.commit();
}

Result<Answer> apply_nothing(WriteBuffer& staging, const EntryPosition& position) {
    TRY_ASSIGN(auto state, applied(staging));
    Txn txn(staging, position.index, times_in(state));
    TRY(commit(txn, position, std::move(state)));
    return Answer{};
}

// Every replica has the same unreadable bytes, so all skip the entry and record a contradiction.
Result<Answer> apply_unreadable(WriteBuffer& staging, const EntryPosition& position) {
    TRY_ASSIGN(auto state, applied(staging));
    Txn txn(staging, position.index, times_in(state));
    const std::string what =
        "log entry " + std::to_string(position.index.value) + " cannot be read";
    txn.record_contradiction({Code::kContradiction, what});
    TRY(commit(txn, position, std::move(state)));
    return refuse(Answer::CONTRADICTION, what);
}

// Records the membership from this entry on, and what a recovery to older metadata means for the
// other members. Releases before 0.7.0 removed them: their entries name these as `lost`.
Result<Answer> apply_membership(WriteBuffer& staging, const EntryPosition& position,
                                const proto::Entry& entry) {
    proto::Membership members;
    if (!members.ParseFromString(entry.payload()) || !raft::members_from(members)) {
        return apply_unreadable(staging, position);
    }
    TRY_ASSIGN(auto state, applied(staging));
    Txn txn(staging, position.index, times_in(state));
    for (const std::string& id : members.lost()) {
        proto::RemoveNode lost;
        lost.set_node_id(id);
        lost.set_lost(true);
        TRY(txn.attempt([&lost](Txn& part) -> Result<void> {
            TRY(apply_remove_node(part, lost));  // a refusal only means that it is no member
            return {};
        }));
    }
    if (members.has_recovery()) {
        TRY(txn.attempt([&members](Txn& part) {
            return apply_recovery(part, members.recovery(), members.voters(0));
        }));
    }
    TRY(append_records(txn, Command()));
    members.clear_lost();
    members.clear_recovery();
    txn.put(system_row("membership"), members);
    TRY(commit(txn, position, std::move(state)));
    return Answer{};
}

// Returns the format level that a replica must know to apply the command. A RaiseLevel that does
// not list every member is refused alike by every release, so it does not need the new level. The
// missing member joined after the others had promised that level, perhaps with an older release,
// and must be able to continue.
Result<std::uint32_t> level_to_apply(WriteBuffer& staging, const Command& command,
                                     const EntryPosition& position) {
    if (command.raise_level().level() <= staging.level()) return command.level();
    const Txn txn(staging, position.index, {});
    TRY_ASSIGN(const bool have_all, are_all_members(txn, command.raise_level().members()));
    return have_all ? command.raise_level().level() : command.level();
}

// Fails with kUnsupported if the command is of a later release. Its unknown fields would be
// skipped, and this replica would diverge. The RaiseLevel that precedes it names the release that
// knows it.
Result<void> check_known(WriteBuffer& staging, const Command& command,
                         const EntryPosition& position) {
    TRY_ASSIGN(const std::uint32_t needed, level_to_apply(staging, command, position));
    const bool has_unknown_body =
        !is_known(command) && !command.GetReflection()->GetUnknownFields(command).empty();
    if (needed <= staging.level() && !has_unknown_body) return {};
    std::string release = command.raise_level().release();
    if (release.empty()) {
        TRY_ASSIGN(const RowValue* const found, staging.find(system_row("level")));
        const RowValue& row = *found;
        proto::Level level;
        if (row && level.ParseFromString(*row)) release = level.release();
    }
    return fail(
        Code::kUnsupported,
        fmt::format("log entry {} is of a later release: start this node with {}; its data "
                    "is kept as it is",
                    position.index.value, release.empty() ? "that one" : release + " or later"));
}

}  // namespace

bool is_known(const Command& command) { return command.body_case() != Command::BODY_NOT_SET; }

Result<Answer> apply(WriteBuffer& staging, const EntryPosition& position, const Command& command) {
    TRY_ASSIGN(auto state, applied(staging));
    // Cluster time (the "stamp") never goes back, whatever a command says.
    const std::uint64_t stamp = command.stamp_ms() > kMaxStampMs
                                    ? state.stamp_ms()
                                    : std::max(state.stamp_ms(), command.stamp_ms());
    Txn txn(staging, position.index,
            {stamp, lock_time_after(state, command, stamp), command.clocks_ms(), DateMap(state)});
    TRY_ASSIGN(auto answer, answer_of(txn, state, command));
    HAMSTER_ASSERT(txn.stamp_ms() >= state.stamp_ms(), txn.stamp_ms(), state.stamp_ms());
    state.set_stamp_ms(stamp);
    if (changes_object(command) && answer.status() == Answer::OK) {
        // An unreadable level row is the same in every replica, and must not stop apply.
        const auto level = load_level(txn);
        if (!level && level.error().code != Code::kContradiction)
            return std::unexpected(level.error());
        if (level && *level >= kRecordsRecoveriesFrom) state.set_changed_ms(stamp);
    }
    if (txn.counts_lock_time()) state.set_lock_ms(txn.lock_ms() + txn.dates().offset_ms());
    if (command.has_reset_dates()) txn.dates().store_in(&state);
    TRY(commit(txn, position, std::move(state)));
    return answer;
}

Result<Command> decode_command(base::Bytes payload) {
    constexpr std::size_t kMost = std::numeric_limits<int>::max();
    Command command;
    if (payload.size() > kMost ||
        !command.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) {
        return fail(Code::kCorrupt, "a log entry holds no readable command");
    }
    if (base::simulator_injects(base::Bug::kUnreadString) &&
        !base::is_valid_utf8(command.put_object().version().headers().content_disposition())) {
        return fail(Code::kCorrupt, "a string that is not UTF-8");
    }
    return command;
}

Result<Answer> apply_entry(WriteBuffer& staging, const proto::Entry& entry,
                           const std::function<void(Command&)>& inspect) {
    const EntryPosition position{{entry.index()}, {entry.term()}, entry.log_hash()};
    if (entry.kind() == proto::Entry::CONFIGURATION)
        return apply_membership(staging, position, entry);
    if (entry.kind() != proto::Entry::COMMAND) return apply_nothing(staging, position);
    auto command = decode_command(base::as_bytes(entry.payload()));
    if (!command) return apply_unreadable(staging, position);
    TRY(check_known(staging, *command, position));
    if (inspect) inspect(*command);
    return apply(staging, position, *command);
}

Result<Answer> apply_decoded(WriteBuffer& staging, const proto::Entry& entry,
                             const Command& command) {
    const EntryPosition position{{entry.index()}, {entry.term()}, entry.log_hash()};
    TRY(check_known(staging, command, position));
    return apply(staging, position, command);
}

Result<proto::Applied> applied(const kv::Store& store) {
    TRY_ASSIGN(const RowValue bytes, store.get(system_row("applied")));
    return parse_applied(bytes);
}

Result<proto::Applied> applied(const WriteBuffer& staging) {
    TRY_ASSIGN(const RowValue* const bytes, staging.find(system_row("applied")));
    return parse_applied(*bytes);
}

Result<base::LogIndex> applied_index(const kv::Store& store) {
    TRY_ASSIGN(const auto state, applied(store));
    return base::LogIndex{state.index()};
}

}  // namespace hamster::meta
