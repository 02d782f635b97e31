// The copies of table files that a checkpoint names. They lie beside it, in `dir`. Each belongs to
// one of two sides, and a checkpoint has only those of its own. docs/formats/checkpoints.md.
// Control loop.
#pragma once

#include "meta/recovery/checkpoint_file.h"
#include "meta/tables/table_files.h"

namespace hamster::meta {

using SharedTableList = std::shared_ptr<const proto::TableList>;

std::string copy_name(std::uint32_t side, const proto::TableList::Table& table);
// 1 or 2; 0: it is not the name of a copy.
std::uint32_t side_of_copy(std::string_view name);
// With a slash at its end, unless it is empty.
std::string dir_of_checkpoint(std::string_view path);
kv::PlacedTables placed_copies(runtime::Disk* disk, const std::string& dir,
                               const proto::TableList& list);

struct CopyPlan {
    std::uint32_t side = 1;
    SharedTableList replaced;  // of this side: its copies are taken over. May be null
    SharedTableList newest;    // what has changed is told from it. May be null
    bool reads_all = false;    // of the store and of this side, and all rows
};
struct CopiedTables {
    proto::TableList list;
    std::uint64_t bytes = 0;  // that were written
    std::uint64_t rows_read = 0;
    bool doubts_newest = false;
};
// When it returns, the copies are durable and their rows are whole. Errors as write_checkpoint()'s.
runtime::Task<Result<CopiedTables>> copy_tables(runtime::World* world, std::string dir,
                                                std::shared_ptr<const PinnedTables> from,
                                                CopyPlan plan, Pace pace);

// Whether all are there, with their sizes. `list` lives in the frame that awaits this. kCorrupt.
runtime::Task<Result<void>> find_copies(runtime::Disk* disk, std::string dir,
                                        const proto::TableList* list);
// Reads one, and compares it with the checksum in its name. kCorrupt.
runtime::Task<Result<void>> verify_copy(runtime::World* world, runtime::Disk* disk,
                                        std::string path, Pace pace = {});
// Makes the directory `store`, on the disk of `world`, a store of them.
runtime::Task<Result<void>> restore_copies(runtime::World* world, runtime::Disk* disk,
                                           std::string dir, SharedTableList list,
                                           std::string store);

}  // namespace hamster::meta
