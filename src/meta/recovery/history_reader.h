// Reads metadata that is not in use, without changing its files. It builds a temporary store from
// that metadata's store or checkpoint, and applies the rest of its log. The end of a member's log
// is applied too: nothing says whether it was committed. Control loop.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "kv/store.h"
#include "runtime/world.h"

namespace hamster::meta {

struct HistoryFiles {
    runtime::Disk* disk = nullptr;
    std::string dir;  // has the log, and perhaps the store
    std::string checkpoints;
};

struct HistoryRows {
    std::unique_ptr<kv::Store> store;
    bool is_complete = false;  // else damage hides its last changes, or all of them
};

// The store is made below `scratch` on the disk of `world`, and the caller removes it. Damage is no
// error. Fails with kUnavailable as soon as `goes_on` answers false.
runtime::Task<Result<HistoryRows>> read_history(runtime::World* world, std::string scratch,
                                                HistoryFiles files, std::function<bool()> goes_on);

}  // namespace hamster::meta
