// What an operator asks a restore from a backup to do, and what the restore reports.
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "proto/records.pb.h"
#include "proto/transfer.pb.h"

namespace hamster::backup {

struct RestoreScope {
    std::string bucket{};  // empty: the whole store
    std::string prefix{};
    std::string into{};  // empty: the bucket keeps its name
    // Only this object, which becomes the current version. `prefix` is then empty.
    std::string key{};
    std::string as_key{};     // empty: the object keeps its key
    bool overwrites = false;  // it may replace an object that no versioning keeps
    // It only repairs versions that are here and cannot be read, and adds nothing. Such a restore
    // is never stored: the alarm about lost objects lasts until its work is done.
    bool only_lost = false;

    bool operator==(const RestoreScope&) const = default;
};

// What the disks can still take.
struct RestoreFreeSpace {
    std::uint64_t bytes = 0;  // of large objects, in the erasure profile k+m
    std::uint32_t k = 1;
    std::uint32_t m = 0;
};

struct RestoreParameters {
    std::string from{};  // the place, as the operator has written it
    proto::BackupPlace place{};
    proto::BackupSecrets secrets{};
    std::string snapshot{};  // the beginning of its id; empty: the newest complete one
    std::string plan{};      // without `snapshot`: whose snapshots are meant; empty: any
    RestoreScope scope{};
    bool is_dry_run = false;
    std::optional<RestoreFreeSpace> room{};  // without it, the room is not checked
    proto::Caller caller{};
    std::uint64_t began_ms = 0;  // a date
};

struct RestoreStatus {
    using State = proto::BackupRestore::State;
    static constexpr std::size_t kMostLines = 1000;  // of each list, so that memory is bounded

    std::string id{};
    State state = proto::BackupRestore::RUNNING;
    std::string node_id{};
    bool is_stored = false;  // else it ends with the node's process
    std::string from{};
    RestoreScope scope{};
    bool is_dry_run = false;
    std::string doing{};  // for people
    std::string error{};  // why it has failed, or what it waits for

    std::string snapshot{};  // empty until it is chosen
    std::string store{};
    std::string plan{};
    std::uint64_t moment_ms = 0;
    std::uint64_t buckets = 0;
    std::uint64_t users = 0;
    std::uint64_t versions = 0;  // these two of the scope; of a prefix only once it is compared
    std::uint64_t bytes = 0;

    std::uint64_t restored = 0;  // these two in a dry run: what would be restored
    std::uint64_t restored_bytes = 0;
    std::uint64_t present = 0;   // versions that were here already
    std::uint64_t repaired = 0;  // those of them that could not be read, and now can
    std::uint64_t compared = 0;
    std::uint64_t unequal = 0;     // versions that are missing or differ
    bool would_overwrite = false;  // a dry run of one object: it needs `scope.overwrites`
    proto::BackupRestoreReport::Position copied_to{};  // see copy_position.h
    bool holds_position = false;                       // until this attempt ends
    // Each difference makes the restore incomplete, and a note does not.
    std::vector<std::string> differences{};
    std::vector<std::string> notes{};

    void add_difference(std::string text) {
        if (differences.size() < kMostLines) differences.push_back(std::move(text));
    }
    void add_note(std::string text) {
        if (notes.size() < kMostLines) notes.push_back(std::move(text));
    }
};

// The status of one restore, which its job writes and the control loop reads. Any thread.
class SharedRestoreStatus {
  public:
    template <class Change>
    void update(const Change& change) {
        const std::scoped_lock lock(mutex_);
        change(status_);
    }
    [[nodiscard]] RestoreStatus get() const {
        const std::scoped_lock lock(mutex_);
        return status_;
    }

  private:
    mutable std::mutex mutex_;
    RestoreStatus status_;
};

}  // namespace hamster::backup
