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

// What they begin with, in the order of the rows. Replicas of older releases pass no providers.
inline std::vector<std::string> secret_row_prefixes(std::uint32_t level) {
    std::vector<std::string> prefixes{table_prefix(Table::kMasterKey)};
    if (level >= kHasConsoleFrom) prefixes.push_back(entity_row(proto::Entity::PROVIDER, ""));
    prefixes.push_back(table_prefix(Table::kCredential));
    if (level >= kHasFeedFrom) prefixes.push_back(table_prefix(Table::kTarget));
    if (level >= kTransfersFrom) prefixes.push_back(table_prefix(Table::kRemote));
    return prefixes;
}

}  // namespace hamster::meta
