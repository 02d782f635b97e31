// How directories become part of a node, and which are refused. One call at a time. Control loop.
#pragma once

#include "disks/set/parts.h"

namespace hamster::disks {

// One that no file has.
proto::FileBirth new_birth(runtime::Random* random);

// Refuses a directory that is empty, missing or half-made while its disk is not mounted.
Result<void> check_not_unmounted(const SetOptions& options, const Sight& sight);

// Labels the directories of a new store. It writes nothing unless all are fit.
runtime::Task<Result<void>> found_set(SetParts* set, std::vector<Sight> sights);
// Whether add_disk() would take a directory that is no disk of the record. It changes nothing.
runtime::Task<Result<void>> check_new_disk(SetParts* set, NewDisk disk, Sight sight);
// Answers its key.
runtime::Task<Result<std::string>> add_disk(SetParts* set, NewDisk disk);
// A disk of the record that is out of use.
runtime::Task<Result<void>> take_back(SetParts* set, Sight sight, Entry entry);
// An error: why the node does without it.
runtime::Task<Result<void>> attach_fast_dir(SetParts* set);

}  // namespace hamster::disks
