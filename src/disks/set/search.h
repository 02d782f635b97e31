// Finds the disks of a node by their labels. It writes nothing. Control loop.
// docs/internals/mirrors.md#finding-the-disks
#pragma once

#include <optional>

#include "disks/disk_set.h"
#include "disks/mirror/ledger.h"

namespace hamster::disks {

// What is at a path.
struct Sight {
    // A name that keeps it from being empty; "" if there is none.
    [[nodiscard]] std::string content() const;
    [[nodiscard]] bool is_of(const proto::SetRecord& record) const {
        return label && label->record().set_id() == record.set_id();
    }

    std::string path;
    std::shared_ptr<runtime::Drive> drive;  // guarded. Null: it cannot be opened or listed
    std::optional<Error> error;             // of that, or of its label
    std::vector<std::string> names;
    std::optional<proto::DiskLabel> label;
    base::NodeId node;  // these two: of hamster.format
    std::uint64_t format = 0;
};

struct Survey {
    std::vector<Sight> sights;               // the named paths first
    std::optional<proto::SetRecord> record;  // the newest one
    base::NodeId node;
    // The record knows none of the named paths: its own may lead to the original of a copy.
    bool has_moved = false;
};

// Which disk of the record this is. Null: none. Without a label, it is one only if it has the
// node's identity and lies where that disk was.
const Entry* identify(const Sight& sight, const proto::SetRecord& record, base::NodeId node);
// Whether a label that describes the inode `then` lies in another file now.
bool is_other_inode(const proto::FileBirth& then, const proto::FileBirth& now);
// For people.
std::string why_no_disk(const Sight& sight, const proto::SetRecord& record);

class Search {
  public:
    // `is_hasty`: it may miss slow disks, and so take an old image for the node. Never for a start.
    Search(runtime::Drives* drives, const SetOptions* options, bool is_hasty = false)
        : drives_(drives), options_(options), is_hasty_(is_hasty) {}

    // `held`: drives that this process has locked. They are not opened again.
    runtime::Task<Sight> look_at(std::string path, bool create = false, Seats held = {});
    runtime::Task<std::vector<Sight>> look_at_all(std::vector<std::string> paths, Seats held = {});
    // `known`: the record of this process, if it has one.
    runtime::Task<Result<Survey>> survey(std::optional<proto::SetRecord> known, Seats held = {});
    // On which the directory lies, or would be made.
    runtime::Task<Result<runtime::Device>> device_of(std::string path);
    // The directories whose label remembers a named path, and is no copy such as a backup. The
    // mounts of the paths in `except` are not touched, because they may hang.
    runtime::Task<std::set<std::string>> original_disks_on_machine(std::set<std::string> except);

  private:
    struct Hint {
        std::string path;
        proto::SetRecord record;
        bool is_copy = false;
    };

    [[nodiscard]] bool knows_a_named_path(const proto::SetRecord& record) const;
    runtime::Task<Survey> follow(std::vector<Sight> named, proto::SetRecord hint, Seats held);
    runtime::Task<std::vector<Hint>> hints_in(std::string place, bool is_brief);
    // The newest one of each set, by its id. `enough`: what was seen, if the node can start with
    // it.
    runtime::Task<std::map<std::string, proto::SetRecord>> hints_on_machine(
        const std::vector<Sight>* enough);
    runtime::Task<Result<Survey>> search_machine(std::vector<Sight> named);

    runtime::Drives* drives_;
    const SetOptions* options_;
    bool is_hasty_;
};

}  // namespace hamster::disks
