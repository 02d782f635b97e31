// The admin operations behind `hamster backup restore` and `hamster backup find`
// (backup/restore/restorer.h). Only the control socket may call them, because they read any folder
// of the node, and a restore adds users, keys and locked versions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/backups/place.h"
#include "admin/ops/states.h"

namespace hamster::admin {

struct BackupRestoreJob {
    std::string id{};
    OpenEnum<BackupRestoreState> state{};
    std::string node{};
    bool is_stored = false;
    std::string from{};
    std::string bucket{};
    std::string prefix{};
    std::string into{};
    std::string key{};
    std::string as{};
    bool dry_run = false;
    bool would_overwrite = false;
    bool lost = false;
    std::string doing{};
    std::string error{};
    std::string snapshot{};
    std::string store{};
    std::string backup{};
    std::string moment{};
    std::uint64_t buckets = 0;
    std::uint64_t users = 0;
    std::uint64_t versions = 0;
    std::uint64_t bytes = 0;
    std::uint64_t restored = 0;
    std::uint64_t restored_bytes = 0;
    std::uint64_t present = 0;
    std::uint64_t repaired = 0;
    std::uint64_t compared = 0;
    std::uint64_t unequal = 0;
    std::vector<std::string> differences{};
    std::vector<std::string> notes{};
    Fields fields() {
        return {{"id", &id, "Tells this restore from others."},
                {"state", &state, "`complete`: all that was asked for equals the snapshot."},
                {"node", &node, "The node that runs it. Empty if that has left the cluster."},
                {"is_stored", &is_stored, "It goes on after a restart of its node."},
                {"from", &from, "The place of the repository."},
                {"bucket", &bucket, "The only bucket that is restored. Empty: the whole store."},
                {"prefix", &prefix, "Only the keys that begin with it."},
                {"into", &into, "The name of the bucket here, if it is another."},
                {"key", &key, "Only this object, which becomes the current version."},
                {"as", &as, "Its key here, if it is another."},
                {"would_overwrite", &would_overwrite, "Of a dry run: it needs `overwrite`."},
                {"lost", &lost, "It only repairs versions that cannot be read.", kIfSet},
                {"dry_run", &dry_run, "It changes nothing, and says what a restore would do."},
                {"doing", &doing, "What it is doing now, for people."},
                {"error", &error, "Why it has failed, or why it cannot go on for now."},
                {"snapshot", &snapshot, "The id of the snapshot, once it is chosen."},
                {"store", &store, "The id of the store that has made the snapshot."},
                {"backup", &backup, "The name of the backup there."},
                {"moment", &moment, "The time that the snapshot shows."},
                {"buckets", &buckets, "How many buckets are asked for."},
                {"users", &users, "How many users are asked for."},
                {"versions", &versions, "How many versions. Of a prefix, only at the end."},
                {"bytes", &bytes, "Their size."},
                {"restored", &restored, "The versions that this restore has added."},
                {"restored_bytes", &restored_bytes, "Their size."},
                {"present", &present, "The versions that were here already."},
                {"mended", &repaired, "Those of them that could not be read, and now can."},
                {"compared", &compared, "The versions that it has compared with the snapshot."},
                {"unequal", &unequal, "Those of them that are missing or differ."},
                {"differences", &differences, "Why it is incomplete: the first 1,000 reasons."},
                {"notes", &notes, "What else the operator should know."}};
    }
    [[nodiscard]] bool is_running() const { return state == BackupRestoreState::kRunning; }
};

struct LastBackupRestore {
    std::optional<BackupRestoreJob> restore{};
    std::vector<BackupRestoreJob> unfinished{};
    std::string abandoned{};
    Fields fields() {
        return {{"restore", &restore, "The last one, or this node's last dry run.", kOrNull},
                {"unfinished", &unfinished,
                 "Those that are running, incomplete or failed, and were not cancelled."},
                {"abandoned", &abandoned,
                 "Without such restores: names the buckets that cancelled ones have left without "
                 "their settings.",
                 kIfSet}};
    }
};

struct BackupRestoreRequest {
    static constexpr std::size_t kMaxBodyBytes = 1U << 20U;  // for a bundle of CAs
    std::string name{};
    std::string from{};
    PlaceFields place{};
    std::string snapshot{};
    std::string bucket{};
    std::string prefix{};
    std::string into{};
    std::string key{};
    std::string as{};
    bool overwrite = false;
    bool lost = false;
    bool ignore_space = false;
    bool dry_run = false;
    Fields fields() {
        // A wrong URL may hold a password.
        return {{"name", &name, "A backup, whose place and secrets are used.", kIfSet},
                {"from", &from, "Or an absolute folder, or the URL of a bucket with a prefix.",
                 kSecret | kUrl},
                flattened(&place),
                {"snapshot", &snapshot, "The beginning of its id. Else the newest complete one."},
                {"bucket", &bucket, "Restore only this bucket, and no identities."},
                {"prefix", &prefix, "With `bucket`: only the keys that begin with it."},
                {"into", &into, "With `bucket`: its name here."},
                {"key", &key, "With `bucket`: make this object current again.", kIfSet},
                {"as", &as, "With `key`: its key here.", kIfSet},
                {"overwrite", &overwrite, "With `key`: it may replace an object for good.", kIfSet},
                {"lost", &lost, "With `bucket`: only repair lost versions, and add none.", kIfSet},
                {"ignore_space", &ignore_space, "Begin although the disks seem too small.", kIfSet},
                {"dry_run", &dry_run, "Only say what would be restored."}};
    }
};

struct BackupRestoreId {
    std::string id{};
    Fields fields() {
        return {{"id", &id,
                 "Of the restore. Empty: the buckets that cancelled restores have left without "
                 "their settings stay as they are, and their alarm ends."}};
    }
};

struct CancelledBackupRestore {
    std::string warning{};
    Fields fields() {
        return {{"warning", &warning, "Names the buckets that lack their settings, if any do."}};
    }
};

struct BackupSearchRequest {
    static constexpr std::size_t kMaxBodyBytes = BackupRestoreRequest::kMaxBodyBytes;
    std::string name{};
    std::string from{};
    PlaceFields place{};
    std::string bucket{};
    std::string prefix{};
    Fields fields() {
        return {{"name", &name, "A backup, whose place and secrets are used."},
                {"from", &from, "Or an absolute folder, or the URL of a bucket with a prefix.",
                 kSecret | kUrl},
                flattened(&place),
                {"bucket", &bucket, "Its name in the snapshots.", kRequired},
                {"prefix", &prefix, "A key, or the beginning of keys."}};
    }
};

struct BackedUpObject {
    std::string key{};
    std::string modified{};
    std::uint64_t size = 0;
    std::string etag{};
    std::string snapshot{};
    std::string moment{};
    bool deleted = false;
    bool noncurrent = false;
    std::uint64_t snapshots = 0;
    Fields fields() {
        return {
            {"key", &key, "Of the object."},
            {"modified", &modified, "When this content was written."},
            {"size", &size, "In bytes."},
            {"etag", &etag, "Without quotes."},
            {"snapshot", &snapshot, "The newest snapshot that has it, if possible on top."},
            {"moment", &moment, "The time that this snapshot shows."},
            {"deleted", &deleted, "In this snapshot, a delete marker lies above it."},
            {"noncurrent", &noncurrent, "Every snapshot that has it has newer content above it."},
            {"snapshots", &snapshots, "How many snapshots have it."}};
    }
};

struct BackupSearchResult {
    std::vector<BackedUpObject> objects{};
    bool truncated = false;
    std::uint64_t snapshots = 0;
    std::vector<std::string> problems{};
    Fields fields() {
        return {{"objects", &objects, "By key, and then the newest first. 1,000 at most."},
                {"truncated", &truncated, "There are more: search with a longer prefix."},
                {"snapshots", &snapshots, "How many were searched."},
                {"problems", &problems, "What could not be searched."}};
    }
};

runtime::Task<Result<LastBackupRestore>> begin_backup_restore(BackupRestoreCall* node,
                                                              BackupRestoreRequest request);
runtime::Task<Result<LastBackupRestore>> get_backup_restore(BackupRestoreCall* node,
                                                            Nothing request);
runtime::Task<Result<CancelledBackupRestore>> cancel_backup_restore(BackupRestoreCall* node,
                                                                    BackupRestoreId request);
runtime::Task<Result<BackupSearchResult>> search_backup(BackupRestoreCall* node,
                                                        BackupSearchRequest request);

std::vector<Operation> backup_restore_operations();

}  // namespace hamster::admin
