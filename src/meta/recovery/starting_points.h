// The states from which a lone voter can rebuild damaged metadata: its store, a checkpoint, or the
// empty state. Also makes a new store from one of them and puts it in use. Control loop, before the
// group is open.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "meta/group.h"
#include "meta/replica/store_dirs.h"
#include "raft/core.h"
#include "raft/log.h"

namespace hamster::meta {

struct StartingPoint {
    enum class Kind : std::uint8_t {
        kNothing,     // before the first entry
        kStore,       // the one in use
        kCheckpoint,  // a file
    };
    Kind kind = Kind::kNothing;
    raft::Tail at;
    raft::Members members;
    std::uint64_t stamp_ms = 0;     // cluster time, ms since 1970
    runtime::Disk* disk = nullptr;  // of a checkpoint
    std::string path;
    bool is_backup = false;  // the operator has named the file
    // The rows end here, and the entries up to `at` come from a damaged log (log_salvage.h).
    std::optional<raft::Tail> rows_at;
    std::uint64_t date_offset_ms = 0;  // by which `stamp_ms` is ahead of its date
};

// Each start of a node that votes alone is a term of its own: what it wrote after it had gone back
// to an older state is newer than what it had before, whatever the indices say.
inline bool is_newer(const raft::Tail& a, const raft::Tail& b) {
    return std::pair(a.term, a.index) > std::pair(b.term, b.index);
}

// Reads all of it: an error says what is damaged. One that has no rows yet is kNothing.
runtime::Task<Result<StartingPoint>> examine_store(runtime::World* control, std::string dir,
                                                   GroupOptions options);
// The same.
runtime::Task<Result<StartingPoint>> examine_checkpoint(runtime::World* control,
                                                        runtime::Disk* disk, std::string path);
// The good checkpoints of this node, the newest first, and kNothing last.
runtime::Task<std::vector<StartingPoint>> spare_starting_points(runtime::World* control,
                                                                GroupOptions options);

// Makes a store of a checkpoint, or an empty one, beside the one in use. Answers its name. Nothing
// is left of it after an error, nor of earlier attempts.
runtime::Task<Result<std::string>> make_store(runtime::World* control, std::string dir,
                                              GroupOptions options, StartingPoint origin);
// Uses it from now on. Another one that was in use is kept as kDamagedStore, until there is another
// one to keep. A crash leaves the one or the other in use.
inline constexpr std::string_view kDamagedStore = "damaged-store";
runtime::Task<Result<void>> use_store(runtime::Disk* disk, std::string dir, StoreDir place);

}  // namespace hamster::meta
