// On which disks of a node a file of its data directory lies. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace hamster::disks {

enum class Reach : std::uint8_t {
    kOwn,      // each disk has its own. So is all that is unknown: it is never copied or removed
    kAll,      // identity and secrets
    kMirrors,  // what the metadata is made from
    kStore,    // the metadata store, which exists once
};

// Of a file while it is copied from another disk.
inline constexpr std::string_view kPartSuffix = ".part";

Reach reach_of(std::string_view path);
// What the node has put aside, often for its bad sectors. It runs without these files.
bool is_kept_for_people(std::string_view path);
// The small files without which a node does not start as what it was: identity, secrets and vote.
// Only the node writes them while it runs, and always with runtime::write_file().
inline constexpr std::string_view kEssentialFiles[] = {"ca.crt",
                                                       "ca.other.crt",
                                                       "cluster.acquaintances",
                                                       "cluster.epoch",
                                                       "cluster.secret",
                                                       "cluster.secret.other",
                                                       "cluster.secret.past",
                                                       "hamster.format",
                                                       "meta/current",
                                                       "meta/footing",
                                                       "meta/vote",
                                                       "node.crt",
                                                       "node.key",
                                                       "node.told"};
// Whether names in this directory can have Reach::kStore.
bool may_hold_stores(std::string_view dir);

// "" for a name in the top directory.
std::string parent_of(std::string_view path);
std::string path_in(std::string_view dir, std::string_view name);
// Also if they are equal.
bool is_within(std::string_view path, std::string_view dir);

}  // namespace hamster::disks
