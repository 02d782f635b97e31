// Opens the metadata when the store may be damaged. If other nodes vote, the rows come from them
// (open_without_store.cc). A node that votes alone rebuilds its store from a checkpoint and the
// log, if these hold everything that was acknowledged. Control loop.
#pragma once

#include <string>

#include "meta/replica/group_files.h"

namespace hamster::meta {

// open_files(), or open_without_store() where others have the rows of a damaged store. That of a
// node which votes alone is read, and made anew if a checkpoint and the log, or the log alone, hold
// everything that was acknowledged. Otherwise the error says what is damaged, and what `recover`
// could restore. A store that opens is used all the same: known_damage() says what it lacks.
// Without options.checkpoints nothing is read or made anew.
runtime::Task<Result<GroupFiles>> open_or_rebuild_files(runtime::World* control, std::string dir,
                                                        GroupOptions options,
                                                        base::Metrics* metrics);

// The next start reads all of the store, however large it is. `damage`: what is known of it.
runtime::Task<Result<void>> note_suspect(runtime::Disk* disk, std::string dir,
                                         std::string damage = {});
// What a start has found damaged in the store and could not mend; empty: nothing.
runtime::Task<std::string> known_damage(runtime::Disk* disk, std::string dir);

}  // namespace hamster::meta
