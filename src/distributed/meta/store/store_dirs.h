// Tracks which directory holds the metadata store that is in use. A Raft snapshot is received into
// a new directory, and takes effect atomically when the small file `current` is rewritten to name
// it. In all functions, `dir` is the directory that holds the stores and the log. Format:
// docs/formats/data-directory.md.
#pragma once

#include <string>

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::meta {

struct StoreDir {
    std::string store = "store";  // a directory beside the log
    // The store came as a snapshot, and the log may not have been emptied for it yet.
    bool is_installed = false;
    bool operator==(const StoreDir&) const = default;
};

// Reads the file `current`; without it, returns the default. kCorrupt if it is damaged.
runtime::Task<Result<StoreDir>> read_store_dir(runtime::Disk* disk, std::string dir);
runtime::Task<Result<void>> write_store_dir(runtime::Disk* disk, std::string dir, StoreDir place);
// A directory name that is not in use.
runtime::Task<Result<std::string>> free_store_name(runtime::Disk* disk, std::string dir);
// Removes every store but `keep` and `also`. What cannot be removed stays, for the next time.
runtime::Task<void> remove_other_stores(runtime::Disk* disk, std::string dir, std::string keep,
                                        std::string also);

// Removes a directory and the files in it. Likewise, what cannot be removed stays.
runtime::Task<void> remove_with_files(runtime::Disk* disk, std::string path);

}  // namespace hamster::meta
