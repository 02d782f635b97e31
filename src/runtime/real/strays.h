// Names that file managers and NAS systems put into any folder. Pure.
#pragma once

#include <string_view>

namespace hamster::runtime::real {

// Notes about a folder and its files, such as .DS_Store. They may be deleted with the folder.
bool is_litter(std::string_view name);
// Litter, or a folder of snapshots or of deleted files, which is never touched.
bool is_stray(std::string_view name);

}  // namespace hamster::runtime::real
