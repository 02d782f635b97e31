// The set of disks that one node owns. It finds them by their label files wherever they are
// mounted, tracks which are in use, and decides which of them are mirrors. A mirror holds a copy of
// the Raft log, the vote and the checkpoints (local copies of the metadata), from which the
// metadata store can be rebuilt. The store itself exists once: on one disk, or in the fast
// directory, an optional directory on an SSD.
//
// A disk is a directory that the node stores in. Its drive (runtime::Drive) is the open handle
// through which all its I/O goes, and its device is the hardware below it, which disks may share.
//
// The set runs no task of its own: the node calls maintain() periodically. It must be used on the
// control event loop. Calls may overlap unless their comment says otherwise. See
// docs/internals/mirrors.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/disk_id.h"
#include "runtime/drives.h"

namespace hamster::proto {
class MirrorHealth;
}

namespace hamster::disks {

inline constexpr std::string_view kLabelFile = "disk.label";

struct NewDisk {
    std::string path;                 // absolute; an empty directory, or a disk that this node had
    base::DiskId replaces;            // the disk that it replaces; zero: none
    bool allows_same_device = false;  // it may share a device with another disk or the system
    bool may_create = false;          // create the directory if it is missing
    std::uint32_t after_number = 0;   // its number will be above this (Node.last_disk_number)
};

struct SetOptions {
    std::vector<std::string> paths;  // absolute: -data-dir, then -disks
    std::string fast_dir;            // absolute; empty: none
    // If no path holds a node yet, creates missing directories, and labels them if there are
    // several.
    bool may_make = false;
    bool allows_same_device = false;  // for a new store
    bool is_for_development = false;  // a new disk may lie on any file system
    // Set by `hamster recover -lost-disks`: starts with the disks that are present, even without a
    // quorum of them. See may_be_stale().
    bool accepts_too_few = false;
    // open() only finds out whether the labels make a quorum. It locks and writes nothing, and the
    // set that it returns must not be used.
    bool only_checks = false;
    // The missing disks are given up only if add() would take this one.
    std::optional<NewDisk> replacement;
    // I/O that takes longer cuts the drive off; see Drive::guard().
    runtime::Micros hang_limit = std::chrono::seconds(10);
    // Verifies one disk's copy of a checkpoint. Called only where the mirrors differ.
    std::function<runtime::Task<bool>(runtime::Disk*, std::string path)> is_whole_checkpoint;
    // Called to free space on a full mirror. Returns true if the write is worth a retry. It must
    // not use world(). May be empty.
    std::function<runtime::Task<bool>(base::DiskId)> make_room;
    // Returns an error if a disk should be mounted at this path but is not, so that nothing is
    // created there. Called only for paths that have just responded to I/O. May be empty.
    std::function<Result<void>(const std::string&)> check_mounted;
};

// The state of one disk of the set.
struct Member {
    base::DiskId id;
    std::uint32_t number = 0;
    std::string path;  // path and device are the last known ones
    runtime::Device device;
    std::uint32_t shares_with = 0;          // lowest disk number on the same device; 0: not shared
    base::DiskId replaces;                  // as given to add()
    std::shared_ptr<runtime::Drive> drive;  // locked. Null: it is out of use
    std::string why_out;                    // why it is out of use
    bool is_missing = false;                // no path has its label
    bool may_be_read_only = false;          // it is out of use, but neither hangs nor is missing
    bool is_new = false;                    // until mark_ready(): its shard store may not exist yet
    bool is_mirror = false;
    bool has_store = false;   // the metadata store is on it
    bool is_unnamed = false;  // not among SetOptions::paths
};

// A path of SetOptions that is no disk of the node. Nothing is written there.
struct UnusedPath {
    std::string path;
    std::string why;  // with what to do
};

// Whether the machine's mount points are searched. A quick search gives up on a mount sooner than a
// sleeping disk spins up.
enum class MachineSearch : std::uint8_t { kNone, kQuick, kThorough };

// A directory of this node that the set record (the list of disks, stored in every label) does not
// list, such as a disk that was replaced.
struct FormerDisk {
    base::DiskId id;
    std::shared_ptr<runtime::Drive> drive;  // not locked
    bool has_other_history = false;         // its meta/ may have changes that the node lacks
    bool outranks = false;                  // a start that finds it prefers its set record
};

struct FormerDisks {
    std::vector<FormerDisk> found;
    // The places on the machine that have not answered, and so may hold further ones.
    std::set<std::string> not_searched;
};

// What a scrub of the mirrored files has found, as paths in the data directory.
struct ScrubFindings {
    std::set<std::string> repaired;
    std::set<std::string> unrepaired;  // no disk has an intact copy
};

class DiskSet {
  public:
    // Finds the disks, locks them, and synchronizes the mirrors. A single path without a label is
    // used as it is: nothing is written or locked. `process` and `drives` must outlive the set;
    // `process->disk` is not used. Fails with kPrecondition if too few disks are present (see
    // `accepts_too_few`), and with kConflict if another process has locked them.
    static runtime::Task<Result<std::unique_ptr<DiskSet>>> open(runtime::World* process,
                                                                runtime::Drives* drives,
                                                                SetOptions options);
    virtual ~DiskSet() = default;

    // The World of the node's control loop, to be used only there. Its Disk mirrors files as
    // mirror/file_scope.h defines, and its space() is the minimum over the mirrors and the location
    // of the metadata store. For files that each disk has for itself it uses an arbitrary mirror,
    // so use Member::drive for those.
    virtual runtime::World* world() = 0;
    // Sets the node id, from which the id of disk 1 is derived. Call it after init or join; open()
    // does so if the disks already hold a node.
    virtual void set_node(base::NodeId node) = 0;
    // False if the node has a single directory without a label.
    [[nodiscard]] virtual bool has_labels() const = 0;
    // Sorted by number. A disk whose drive is cut off (made to fail all I/O) is out of use. A disk
    // that has come back has a new Drive object.
    [[nodiscard]] virtual std::vector<Member> members() const = 0;
    // Returns the configured paths that are no disks of the node.
    [[nodiscard]] virtual std::vector<UnusedPath> unused_paths() const = 0;
    // The drive of the fast directory, or null if there is no usable one. It changes only in
    // reopen(). The name `meta/` there is reserved for the metadata store.
    [[nodiscard]] virtual std::shared_ptr<runtime::Drive> fast_drive() const = 0;
    // `can_rebuild_store` is what meta::Replica reports: the store could be rebuilt from
    // checkpoints and the log.
    [[nodiscard]] virtual proto::MirrorHealth health(bool can_rebuild_store) const = 0;
    // What shards should leave free on this disk besides the usual reserve for metadata and
    // deletes, so that it can take a mirror, the store and the next checkpoint. 0 without labels.
    [[nodiscard]] virtual std::uint64_t space_for_metadata(base::DiskId disk) const = 0;
    // The size of the largest checkpoint when it was last measured.
    [[nodiscard]] virtual std::uint64_t checkpoint_bytes() const = 0;

    // Adds a disk. If the path holds a disk of this node that is out of use, that disk returns with
    // its old identity.
    virtual runtime::Task<Result<Member>> add(NewDisk disk) = 0;
    // Records that these new disks have their shard stores now (see Member::is_new).
    virtual runtime::Task<Result<void>> mark_ready(std::vector<base::DiskId> disks) = 0;
    // Moves the disk's mirror elsewhere, removes the disk from the set, and wipes metadata and
    // secrets from it. Fails with kUnavailable while the metadata store is on it: must_reopen() is
    // true then, and the caller retries after reopen().
    virtual runtime::Task<Result<void>> remove(base::DiskId disk) = 0;
    // Takes a disk out of use: makes all I/O on its drive fail, and releases the drive.
    virtual void take_out(base::DiskId disk, std::string why) = 0;
    // Searches for a disk that is out of use, and uses it again. Its old drive and files must have
    // been released.
    virtual runtime::Task<Result<Member>> retry(base::DiskId disk) = 0;
    // Searches the configured paths and `paths` for former disks, and the machine's mount points as
    // `search` says. It writes nothing.
    virtual runtime::Task<FormerDisks> find_former_disks(std::set<std::string> paths,
                                                         MachineSearch search) = 0;
    // Call it after the node has closed. It advances the labels, so that they are newer than those
    // in any backup that was made so far.
    virtual runtime::Task<void> record_stop() = 0;
    // Returns a new drive for a disk that is out of use, if its label is readable and it refuses
    // writes, and null otherwise. The drive is not locked, and the disk stays out of use.
    virtual runtime::Task<std::shared_ptr<runtime::Drive>> open_read_only(base::DiskId disk) = 0;

    // Sets the number of mirrors, which is the number of parity shards plus one. It is persisted. A
    // new node begins with a number that follows from its number of disks.
    virtual void want_mirrors(std::uint32_t count) = 0;
    // These disks are draining or degraded, and become mirrors only if there are no others.
    virtual void avoid(std::vector<base::DiskId> disks) = 0;
    // Creates and drops mirrors as needed. Call it about once a second while the metadata is open.
    // It usually does no I/O, but may take minutes, so it needs a job of its own.
    virtual runtime::Task<void> maintain() = 0;
    // Reads the node's identity, secrets and Raft vote into memory, from where scrub() restores
    // them. Call it each time that the node has opened, which proves that they are usable.
    virtual runtime::Task<void> cache_essential_files() = 0;
    // Reads every copy of the labels and the mirrored files from its device, and repairs it. It
    // also works on one disk. Checkpoints whose copies are equal are left to the caller to verify.
    virtual runtime::Task<Result<ScrubFindings>> scrub() = 0;
    // Returns the path of a checkpoint whose read errors have prevented a new mirror since the last
    // call, or "". Only a new checkpoint helps then.
    virtual std::string take_unreadable_checkpoint() = 0;
    // Aborts long copies, until reopen(). Call it before stopping the job that runs maintain().
    virtual void interrupt() = 0;

    // True if the metadata store has to move, the fast directory has failed, or too few disks
    // accept writes.
    [[nodiscard]] virtual bool must_reopen() const = 0;
    // Call it only while no file of world() is open and no other call runs. After an error, retry
    // later.
    virtual runtime::Task<Result<void>> reopen() = 0;

    // True if the set was opened without a quorum of disks, so that the Raft log and the vote may
    // be older than what the node has acknowledged. It stays true, also across restarts, until the
    // node has dealt with that and calls clear_stale_flag().
    [[nodiscard]] virtual bool may_be_stale() const = 0;
    virtual runtime::Task<Result<void>> clear_stale_flag() = 0;
};

// Computes DiskSet::space_for_metadata() for a disk with these roles, from the size of a
// checkpoint. The store is about as large as a checkpoint, and a mirror holds two checkpoints. The
// log fits into the usual reserve.
inline std::uint64_t space_for_roles(std::uint64_t checkpoint, bool is_mirror, bool has_store) {
    return checkpoint * ((is_mirror ? 1U : 3U) + (has_store ? 0U : 1U));
}

// Returns the paths of the disks of the node that these options name, for subcommands that look for
// its admin socket. It locks and writes nothing. The result is empty if no label was found.
runtime::Task<std::vector<std::string>> locate_disks(runtime::Drives* drives, SetOptions options);

// Checks that a new node could be created on these paths, and changes nothing. It also succeeds if
// they already hold a node.
runtime::Task<Result<void>> check_disks_of_new_node(runtime::Drives* drives, SetOptions options);

}  // namespace hamster::disks
