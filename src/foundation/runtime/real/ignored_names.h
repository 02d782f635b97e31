// Recognizes the files and folders that file managers and NAS systems create in any directory, such
// as .DS_Store or #recycle. Directory listings skip them, so that they are not mistaken for
// Hamster's data. The functions look only at the name, and do no I/O.
#pragma once

#include <string_view>

namespace hamster::runtime::real {

// Whether the name is that of a file manager's metadata, such as .DS_Store or Thumbs.db. Such
// entries may be deleted with their folder.
bool is_file_manager_metadata(std::string_view name);
// Whether listings skip the name: true for all that is_file_manager_metadata() accepts, and for
// snapshot and trash folders, which are never modified.
bool is_ignored_name(std::string_view name);

}  // namespace hamster::runtime::real
