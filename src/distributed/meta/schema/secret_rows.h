// Lists the metadata rows that contain secrets encrypted under the cluster secret, the key that all
// members share. A rotation of the cluster secret re-encrypts them in this order, and after them
// the row `trust` (the cluster's CA), which is not listed here. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "meta/schema/alerts.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/level.h"
#include "meta/schema/old_levels.h"
#include "proto/records.pb.h"

namespace hamster::meta {

inline std::string all_deleted_keys() { return system_row("deleted-key/"); }

// Returns the table whose value format the row has.
inline Table form_of_secret_row(const std::string& row) {
    return row.starts_with(all_deleted_keys()) ? Table::kCredential
                                               : static_cast<Table>(row.front());
}

// Returns the key prefixes of these rows, in key order. They depend on the format level, because
// replicas that run an older release do not re-encrypt providers.
inline std::vector<std::string> secret_row_prefixes(std::uint32_t level) {
    std::vector<std::string> prefixes{table_prefix(Table::kMasterKey)};
    if (level >= kHasConsoleFrom) prefixes.push_back(entity_row(proto::Entity::PROVIDER, ""));
    prefixes.push_back(table_prefix(Table::kCredential));
    if (level >= kStoresAlertsFrom) prefixes.push_back(alerts_row());
    // After the access keys, so a key that is deleted during a rotation is not missed.
    if (level >= kRemembersDeletedKeysFrom) prefixes.push_back(all_deleted_keys());
    if (level >= kHasFeedFrom) prefixes.push_back(table_prefix(Table::kTarget));
    if (level >= kHasBackupPlansFrom) prefixes.push_back(table_prefix(Table::kBackupPlan));
    if (level >= kTracksRepositoriesFrom) prefixes.push_back(table_prefix(Table::kBackupRestore));
    if (level >= kTransfersFrom) prefixes.push_back(table_prefix(Table::kRemote));
    return prefixes;
}

}  // namespace hamster::meta
