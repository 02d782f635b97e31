// Keeps backup copies ("spares"), in spare/, of the small files that identify a node: its format
// file, key, certificates, known members and saved flags. One bad sector must not make the node
// unusable. cluster.secret (the key that all members share) and cluster.epoch (the record of
// recoveries) have stricter rules, so the code that reads them maintains their copies. Call on the
// control event loop, with the lock of the data directory held.
#pragma once

#include <string>
#include <string_view>

#include "runtime/world.h"

namespace hamster::node {

// Copies the files that have changed and are valid. A copy that fails is retried by the next call.
runtime::Task<void> refresh_spares(runtime::Disk* disk);
// Removes a file's copy. Call before a change that a restore from the copy must never undo.
runtime::Task<Result<void>> drop_spare(runtime::Disk* disk, std::string name);
// Restores the files that are missing, unreadable or invalid, and keeps the originals as
// NAME.damaged. A valid file with other content is left alone: an operator may have changed it.
runtime::Task<Result<void>> restore_from_spares(runtime::Disk* disk);
// Whether one of the files that have a copy is missing, unreadable or invalid. A key must match its
// certificate, and that must be signed by a CA on the same disk.
runtime::Task<bool> is_faulty_identity_file(runtime::Disk* disk, std::string name);
// Gives a file this content, and keeps the original, if there is one, as NAME.damaged.
runtime::Task<Result<void>> replace_damaged_file(runtime::Disk* disk, std::string name,
                                                 std::string content);
// Returns the path of a file's copy.
std::string spare_of(std::string_view name);
// Returns the temporary name of a restored file before it is renamed into place.
std::string temporary_name_for_restore(std::string_view name);

}  // namespace hamster::node
