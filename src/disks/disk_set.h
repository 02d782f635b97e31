// The disks of one node: which they are, where they are now, and which of them mirror what the
// metadata is made from. It has no task of its own: the node calls tend(). Calls may overlap,
// except where said. Control loop. docs/internals/mirrors.md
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
    std::string path;  // absolute; an empty directory, or a disk that this node had
    base::DiskId replaces;
    bool allows_same_device = false;  // as another disk, or as the system
    bool may_create = false;          // the directory
    std::uint32_t after_number = 0;   // Node.last_disk_number
};

struct SetOptions {
    std::vector<std::string> paths;  // absolute: -data-dir, then -disks
    std::string fast_dir;            // absolute; empty: none
    // If no path has a node: makes missing directories, and labels them if there are several.
    bool may_make = false;
    bool allows_same_device = false;  // for a new store
    // `hamster recover -lost-disks`: goes on with the disks that are there. See may_be_stale().
    bool accepts_too_few = false;
    // The missing disks are given up only if add() would take this one.
    std::optional<NewDisk> replacement;
    runtime::Micros hang_limit = std::chrono::seconds(10);  // for Drive::guard()
    // Whether this copy of a checkpoint is whole. Asked only where mirrors differ.
    std::function<runtime::Task<bool>(runtime::Disk*, std::string path)> is_whole_checkpoint;
    // A mirror is full. True: it is worth another try. It must not use world(). May be empty.
    std::function<runtime::Task<bool>(base::DiskId)> make_room;
    // An error: a disk belongs at this path and is not mounted, so nothing is begun there. Asked
    // only about paths that have just answered. May be empty.
    std::function<Result<void>(const std::string&)> check_mounted;
};

struct Member {
    base::DiskId id;
    std::uint32_t number = 0;
    std::string path;  // these two: as seen last
    runtime::Device device;
    std::uint32_t shares_with = 0;          // as in proto::Disk
    base::DiskId replaces;                  // as given to add()
    std::shared_ptr<runtime::Drive> drive;  // locked. Null: it is out of use
    std::string why_out;
    bool is_missing = false;        // no path has its label
    bool may_be_read_only = false;  // it is out of use, but neither hangs nor is missing
    bool is_new = false;            // until note_ready(): its store of shards may have to be made
    bool is_mirror = false;
    bool has_store = false;
    bool is_unnamed = false;  // not among SetOptions::paths
};

// A path of SetOptions that is no disk of the node. Nothing is written there.
struct UnusedPath {
    std::string path;
    std::string why;  // with what to do
};

// A directory of this node that its record does not list, such as a disk that was replaced.
struct FormerDisk {
    base::DiskId id;
    std::shared_ptr<runtime::Drive> drive;  // not locked
    bool has_other_history = false;         // its meta/ may have changes that the node lacks
    bool outranks = false;                  // a start that finds it prefers its record
};

// What a scrub of the mirrored files has found, as paths in the data directory.
struct ScrubFindings {
    std::set<std::string> repaired;
    std::set<std::string> unrepaired;  // no disk has an intact copy
};

class DiskSet {
  public:
    // Finds the disks, locks them, and makes the mirrors equal. One path without a label is passed
    // through: nothing is written or locked. `process` and `drives` outlive the set;
    // `process->disk` is not used. kPrecondition: too few disks, `accepts_too_few` helps.
    // kConflict: another process has them.
    static runtime::Task<Result<std::unique_ptr<DiskSet>>> open(runtime::World* process,
                                                                runtime::Drives* drives,
                                                                SetOptions options);
    virtual ~DiskSet() = default;

    // The control World of the node. Its Disk is mirrored (mirror/reach.h), and only for the
    // control loop. Its space() is the least of the mirrors and the store's place. Files that each
    // disk has for itself are those of some mirror here: use Member::drive for them.
    virtual runtime::World* world() = 0;
    // Gives disk 1 its id. After init or join; open() does it where there is a node.
    virtual void set_node(base::NodeId node) = 0;
    // False: one directory, as in earlier releases.
    [[nodiscard]] virtual bool has_labels() const = 0;
    // By number. A disk whose drive is cut off is out of use. One that is back has another drive.
    [[nodiscard]] virtual std::vector<Member> members() const = 0;
    [[nodiscard]] virtual std::vector<UnusedPath> unused_paths() const = 0;
    // Null: none, or it cannot be used. Another one only after reopen(). `meta/` there is taken.
    [[nodiscard]] virtual std::shared_ptr<runtime::Drive> fast_drive() const = 0;
    // `can_rebuild_store`: as meta::Replica says.
    [[nodiscard]] virtual proto::MirrorHealth health(bool can_rebuild_store) const = 0;
    // What shards should leave free on this disk besides the usual reserve, so that it can take a
    // mirror, the store and the next checkpoint. 0 without labels.
    [[nodiscard]] virtual std::uint64_t room_for_metadata(base::DiskId disk) const = 0;
    // Of the largest one, when it was last measured.
    [[nodiscard]] virtual std::uint64_t checkpoint_bytes() const = 0;

    // Only from level 15 on. A disk of this node that is out of use comes back as what it was.
    virtual runtime::Task<Result<Member>> add(NewDisk disk) = 0;
    virtual runtime::Task<Result<void>> note_ready(std::vector<base::DiskId> disks) = 0;
    // Moves its mirror away, forgets it, and wipes metadata and secrets from it. kUnavailable while
    // the store lies on it: must_reopen() is true then; ask again afterwards.
    virtual runtime::Task<Result<void>> remove(base::DiskId disk) = 0;
    // Cuts its drive off, and lets go of it.
    virtual void take_out(base::DiskId disk, std::string why) = 0;
    // Looks for a disk that is out of use. Its old drive and files must have been let go.
    virtual runtime::Task<Result<Member>> retry(base::DiskId disk) = 0;
    // Looks at the named paths and at `paths`. It writes nothing.
    virtual runtime::Task<std::vector<FormerDisk>> find_former_disks(std::set<std::string> paths,
                                                                     bool searches_machine) = 0;
    // After the node has closed: marks the labels as later than any backup that was made so far.
    virtual runtime::Task<void> note_stop() = 0;
    // A new drive for a disk that is out of use, if it shows its label and refuses writes. Else
    // null. It is not locked, and the disk stays out of use for the set.
    virtual runtime::Task<std::shared_ptr<runtime::Drive>> open_read_only(base::DiskId disk) = 0;

    // m + 1. It is remembered; a new store begins with what its number of disks suggests.
    virtual void want_mirrors(std::uint32_t count) = 0;
    // Disks that drain or are degraded: mirrors only if there are no others.
    virtual void avoid(std::vector<base::DiskId> disks) = 0;
    // Makes and drops mirrors. About once a second while the metadata
    // is open. Mostly it does no I/O, but it may take minutes: give it a job of its own.
    virtual runtime::Task<void> tend() = 0;
    // Reads identity, secrets and vote into memory, from where scrub() restores them. Call it each
    // time that the node has opened, and so has found them usable.
    virtual runtime::Task<void> remember_essentials() = 0;
    // Reads every copy of the labels and the mirrored files from its device, and repairs it. It
    // also works on one disk. Checkpoints whose copies are equal are left to the caller to verify.
    virtual runtime::Task<Result<ScrubFindings>> scrub() = 0;
    // The path of one that has kept a mirror from being made since the last call; empty: none.
    // Only a new checkpoint helps.
    virtual std::string take_unreadable_checkpoint() = 0;
    // Makes long copies end soon, until reopen(). Before the job of tend() is stopped.
    virtual void interrupt() = 0;

    // The store has to move, the fast directory has failed, or too few disks take writes.
    [[nodiscard]] virtual bool must_reopen() const = 0;
    // While no file of world() is open and no other call runs. After an error, try again later.
    virtual runtime::Task<Result<void>> reopen() = 0;

    // Too few disks were accepted, so log and vote may be older than what was acknowledged. It
    // lasts, also over restarts, until the node has drawn the consequences and says so.
    [[nodiscard]] virtual bool may_be_stale() const = 0;
    virtual runtime::Task<Result<void>> forget_staleness() = 0;
};

// DiskSet::room_for_metadata() of a disk with these roles. A store is about as large as a
// checkpoint, and a mirror has two. The log fits the usual reserve.
inline std::uint64_t room_for_roles(std::uint64_t checkpoint, bool is_mirror, bool has_store) {
    return checkpoint * ((is_mirror ? 1U : 3U) + (has_store ? 0U : 1U));
}

// Where the disks of the node with these paths are, for verbs that look for its socket. It locks
// and writes nothing. Empty: no label was found.
runtime::Task<std::vector<std::string>> locate_disks(runtime::Drives* drives, SetOptions options);

// Why no node can be made on these paths. It changes nothing. No error if they have one already.
runtime::Task<Result<void>> check_disks_of_new_node(runtime::Drives* drives, SetOptions options);

}  // namespace hamster::disks
