// The rows in which secrets are sealed under the cluster secret, apart from `trust`, which follows
// them. A rotation passes them in this order. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "meta/schema/keyspace.h"
#include "meta/schema/level.h"
#include "proto/records.pb.h"

namespace hamster::meta {

inline std::string all_deleted_keys() { return system_row("deleted-key/"); }

// The table whose form the row has.
inline Table form_of_secret_row(const std::string& row) {
    return row.starts_with(all_deleted_keys()) ? Table::kCredential
                                               : static_cast<Table>(row.front());
}

// What they begin with, in the order of the rows. Replicas of older releases pass no providers.
inline std::vector<std::string> secret_row_prefixes(std::uint32_t level) {
    std::vector<std::string> prefixes{table_prefix(Table::kMasterKey)};
    if (level >= kHasConsoleFrom) prefixes.push_back(entity_row(proto::Entity::PROVIDER, ""));
    prefixes.push_back(table_prefix(Table::kCredential));
    // Behind the keys, so a key that is deleted during a rotation is not missed.
    if (level >= kRemembersDeletedKeysFrom) prefixes.push_back(all_deleted_keys());
    if (level >= kHasFeedFrom) prefixes.push_back(table_prefix(Table::kTarget));
    if (level >= kTransfersFrom) prefixes.push_back(table_prefix(Table::kRemote));
    return prefixes;
}

}  // namespace hamster::meta
