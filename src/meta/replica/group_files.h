// Opens the store and the log of a group, without starting a replica on them. Private to opening
// and recovery.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "kv/store.h"
#include "meta/group.h"
#include "meta/replica/store_dirs.h"
#include "raft/core.h"
#include "raft/log.h"

namespace hamster::meta {

struct GroupFiles {
    StoreDir place;
    proto::Applied state;   // from where on the log is needed
    raft::Members members;  // then
    std::unique_ptr<kv::Store> store;
    std::unique_ptr<raft::Log> log;
    // The store cannot be used, and `store` stands in for it: the rows are to come from others.
    std::optional<Error> damage;
};

// kCorrupt when it is the store that is damaged.
runtime::Task<Result<GroupFiles>> open_store(runtime::World* control, std::string dir,
                                             GroupOptions options);
// After open_store() has met `damage`: the log, and what stands in for the store, if others have
// its rows. kCorrupt: nobody has; it says what to do.
runtime::Task<Result<GroupFiles>> open_without_store(runtime::World* control, std::string dir,
                                                     GroupOptions options, base::Metrics* metrics,
                                                     Error damage);
// After open_store().
runtime::Task<Result<GroupFiles>> open_log(runtime::World* control, std::string dir,
                                           GroupOptions options, base::Metrics* metrics,
                                           GroupFiles opened);
// The store and the log, both as they are.
runtime::Task<Result<GroupFiles>> open_files(runtime::World* control, std::string dir,
                                             GroupOptions options, base::Metrics* metrics);
// kUnsupported when the rows are of a later release.
Result<void> check_level(const kv::Store& store, std::uint32_t known);
// Who takes part as far as the store knows; the log may know more.
Result<raft::Members> members_in(const kv::Store& store, const GroupOptions& options);

// Whether the replica in `dir` is to get other rows before it is believed.
runtime::Task<Result<bool>> is_noted_in_doubt(runtime::Disk* disk, std::string dir);
// Ends such a doubt if it came from damage and `store` is whole. Else a passing fault of the
// storage under all nodes would leave nobody to get rows from.
runtime::Task<Result<void>> review_noted_damage(runtime::World* control, std::string dir,
                                                kv::Store* store);

}  // namespace hamster::meta
