// Which directory holds the store of a group. A snapshot is received into a new directory, and
// comes into use at once when the small file `current` is rewritten. Format:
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

// The place of a group without the file is the default one. kCorrupt.
runtime::Task<Result<StoreDir>> read_store_dir(runtime::Disk* disk, std::string dir);
runtime::Task<Result<void>> write_store_dir(runtime::Disk* disk, std::string dir, StoreDir place);
// A directory name that is not in use.
runtime::Task<Result<std::string>> free_store_name(runtime::Disk* disk, std::string dir);
// Removes every store but `keep` and `also`. What cannot be removed stays, for the next time.
runtime::Task<void> remove_other_stores(runtime::Disk* disk, std::string dir, std::string keep,
                                        std::string also);

// A directory with the files in it. The same.
runtime::Task<void> remove_with_files(runtime::Disk* disk, std::string path);

}  // namespace hamster::meta
