// What `serve` was told last about its node: -node, -listen, -zone and -capacity. It holds until
// `serve` is told something else.
//
// The metadata has it, too. But after a crash the store of the metadata lacks the newest entries,
// and a node that went back to an older address would not be found by those that have them. So it
// is in a file before anybody hears of it. docs/formats/data-directory.md
#pragma once

#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::node {

inline constexpr std::string_view kSavedFlagsFile = "node.told";

// Empty when there is no file. One that cannot be read counts as none, and the log says so: what it
// says is in the metadata, but for the last moments before a crash.
runtime::Task<proto::ToldSelf> load_saved_flags(runtime::Disk* disk);
runtime::Task<Result<void>> store_saved_flags(runtime::Disk* disk, proto::ToldSelf told);

// `before` with the name, address, zone and capacity of `self`, which the metadata may not have
// yet. Pure.
proto::ToldSelf tell_anew(proto::ToldSelf before, const proto::Node& self);
// What the node was told: by `row`, which the metadata after entry `applied` has of it (null: it
// has none), or by `told`. Once the metadata has said the same, its word counts: a release that
// does not know the file changes only that. Pure.
proto::Node recall(const proto::Node* row, base::LogIndex applied, const proto::ToldSelf& told);
// Whether both have the same name, address, zone and capacity. Pure.
bool say_the_same(const proto::Node& a, const proto::Node& b);

}  // namespace hamster::node
