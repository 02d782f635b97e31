// The flags -node, -listen, -zone, -capacity and -host that `serve` was given last. They hold until
// it is given others.
//
// The metadata has them, too. But after a crash its store may lack the newest entries, and a node
// that went back to an older address would not be found by the others. So new flags are in a file
// before any other node hears of them. docs/formats/data-directory.md
#pragma once

#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "cluster/transport/roster.h"
#include "meta/replica/replica.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::node {

inline constexpr std::string_view kSavedFlagsFile = "node.told";
// In meta/. That file shows that a node has run, unless this one says that `join` has written it.
inline constexpr std::string_view kNeverRunFile = "never-run";

// Empty when there is no file. One that cannot be read counts as none, and the log says so: what it
// says is in the metadata, but for the last moments before a crash.
runtime::Task<proto::ToldSelf> load_saved_flags(runtime::Disk* disk);
runtime::Task<Result<void>> store_saved_flags(runtime::Disk* disk, proto::ToldSelf told);
// For `init` and `join`: only the file can tell a -host from the name of the machine, which is read
// anew at each start. `host` is the flag, and may be empty.
runtime::Task<Result<void>> save_first_host(runtime::Disk* disk, proto::Node self,
                                            std::string host);

// `before` with the name, address, zone and capacity of `self`, which the metadata may not have
// yet. Pure.
proto::ToldSelf tell_anew(proto::ToldSelf before, const proto::Node& self);
// What the node was told: by `row`, which the metadata after entry `applied` has of it (null: it
// has none), or by `told`. Once the metadata has said the same, its word counts: a release that
// does not know the file changes only that. Pure.
proto::Node recall(const proto::Node* row, base::LogIndex applied, const proto::ToldSelf& told);
// Whether both have the same name, address, zone and capacity. Pure.
bool say_the_same(const proto::Node& a, const proto::Node& b);

// The file of a running node. Control loop.
class SavedFlags {
  public:
    explicit SavedFlags(runtime::Disk* disk) : disk_(disk) {}

    // Reads the file, and answers what the node was told before this start.
    runtime::Task<proto::Node> load(base::NodeId node, const cluster::Roster* roster,
                                    meta::Replica* metadata);
    // The last -host, after load(). Empty: there was none.
    [[nodiscard]] const std::string& host() const { return saved_.node().host(); }
    // `self` and `host`: what it is told now; `before`: what load() answered. Fails only if they
    // differ, so that a full disk does not keep a node with the same flags from starting.
    runtime::Task<Result<void>> save(proto::Node self, proto::Node before, std::string host);
    // From entry `index` on, the metadata says the same. If that cannot be written down, the keeper
    // calls again soon.
    runtime::Task<void> note_known(base::LogIndex index);

  private:
    runtime::Disk* disk_;
    proto::ToldSelf saved_;  // as the file has it
};

}  // namespace hamster::node
