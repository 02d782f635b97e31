// The files by which a directory knows that it is a copy: docs/formats/data-directory.md. Each disk
// answers for itself.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "rpc/hello.h"
#include "runtime/world.h"

namespace hamster::cluster {

inline constexpr std::string_view kBirthFile = "disk.birth";  // describes its own inode
inline constexpr std::string_view kCopyFile = "node.copy";
inline constexpr std::string_view kIsolatedFile = "node.isolated";

// False where the file systems do not tell. Pure.
bool is_other_file(const runtime::Inode& written, const runtime::Inode& found);

struct CopyFacts {
    rpc::Provenance provenance = rpc::Provenance::kOriginal;
    std::string original_address = {};  // as mark_copy() was told
    std::uint64_t mark = 1;             // the same at each start, another in each copy; never 0
};
// Changes nothing.
runtime::Task<Result<CopyFacts>> read_copy_facts(runtime::Disk* disk);

runtime::Task<Result<void>> mark_copy(runtime::Disk* disk, std::string_view original_address);
runtime::Task<Result<void>> mark_isolated(runtime::Disk* disk);
// From here on these files are the original. An interruption makes no original a copy.
runtime::Task<Result<void>> mark_original(runtime::Disk* disk);

}  // namespace hamster::cluster
