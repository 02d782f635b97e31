// The admin operations behind `hamster backup-metadata`. start_backup() has the node write a copy
// of its metadata into its data directory (admin/metadata_backup.h). The client polls get_backup(),
// takes the file away, and then calls note_backup_kept(), so that the cluster remembers its newest
// backup and can warn when that is outdated. Only the control socket may call them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "admin/operation.h"
#include "proto/records.pb.h"

namespace hamster::admin {

runtime::Task<Result<Nothing>> start_backup(BackupCall* node, Nothing request);

struct BackupFile {
    std::string file{};           // in the data directory
    std::uint64_t log_entry = 0;  // the last Raft log entry in the backup
    std::string time{};
    Fields fields() { return {{"file", &file}, {"log_entry", &log_entry}, {"time", &time}}; }
};
// A backup that failed is done, too, and has `error` in place of the file.
struct BackupProgress {
    bool done = false;
    std::optional<std::string> error{};
    std::optional<BackupFile> written{};
    Fields fields() { return {{"done", &done}, {"error", &error}, flattened(&written)}; }
};
runtime::Task<Result<BackupProgress>> get_backup(BackupCall* node, Nothing request);

struct KeptRequest {
    std::uint64_t log_entry = 0;
    Fields fields() { return {{"log_entry", &log_entry, kRequired}}; }
};
struct BackupNoted {
    bool noted = false;  // the cluster remembers it; false below format level 7
    Fields fields() { return {{"noted", &noted}}; }
};
runtime::Task<Result<BackupNoted>> note_backup_kept(BackupCall* node, KeptRequest request);

// The newest backup, and since when each of three kinds of change has made it outdated.
struct BackupStatus {
    std::string time{};
    std::string node{};
    std::uint64_t log_entry = 0;
    bool fits = false;  // no object has been rewritten since the backup
    std::optional<std::string> objects_rewritten{};
    std::optional<std::string> master_key_changed{};
    std::optional<std::string> secret_changed{};
    Fields fields() {
        return {{"time", &time},
                {"node", &node},
                {"log_entry", &log_entry},
                {"fits", &fits},
                {"objects_rewritten", &objects_rewritten, kOrNull},
                {"master_key_changed", &master_key_changed, kOrNull},
                {"secret_changed", &secret_changed, kOrNull}};
    }
};
// Returns nullopt if no backup is known.
std::optional<BackupStatus> backup_status(const meta::View& view);

}  // namespace hamster::admin
