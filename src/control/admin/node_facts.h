// The lifecycle state of a node, and the facts that are fixed when it starts: its identity,
// addresses, release and settings. The node fills them in (backend.h). Admin operations, the status
// and the bug report read them without calling any other component.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "admin/open_enum.h"
#include "base/ids.h"
#include "runtime/world.h"

namespace hamster::admin {

enum class State : std::uint8_t { kStarting, kServing, kDraining };
template <>
inline constexpr auto kEnumNames<State> =
    std::to_array<std::string_view>({"starting", "serving", "draining"});

// What is settled when a node starts, and does not change while it runs.
struct NodeFacts {
    base::ClusterId cluster;
    base::NodeId node;
    std::string name;
    std::string release;
    std::string s3_address;
    std::string s3_url;  // for applications; empty: this node serves no S3
    std::string region;
    std::string admin_address;
    // Such as http://BUCKET.localhost:8080/, with the literal word BUCKET. Empty if the node serves
    // no websites.
    std::string website_url;
    bool allows_weak_keys = false;
    bool is_for_development = false;
    bool is_temporary = false;           // `hamster repair` runs it, without a port for clients
    std::uint64_t lifecycle_day_ms = 0;  // how long a day is, in tests; 0: 24 h
    runtime::Time started;
    std::string store_damage;  // what is known to be damaged in the metadata store; may be empty
    // After a recovery: shards that the metadata does not know are not collected.
    bool keeps_unknown_shards = false;
    // If this node was recovered from older metadata: the cluster time of that metadata.
    std::optional<std::uint64_t> restored_to_ms;
    // For a bug report: the machine and the libraries, and the settings without their secrets.
    std::map<std::string, std::string> system;
    std::map<std::string, std::string> settings;
};

}  // namespace hamster::admin
