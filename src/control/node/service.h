// Runs a node for the whole life of its process, for `hamster serve` and the simulator alike. It
// finds the disks, initializes them or joins a cluster if they are empty, and opens the node
// (node.h). It closes and reopens the node in the same process whenever that is needed: after the
// cluster was recovered (`hamster recover`) without it, which supersedes its metadata, when the
// metadata store has lost its disk, or to rebuild a damaged shard index. Runs on the control event
// loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/node.h"
#include "runtime/drives.h"

namespace hamster::node {

// What to do with empty disks, besides Options::peers: join with `token`, or create a new cluster.
struct BootstrapOptions {
    std::string token;
    bool may_init = false;
    // Called before the node is opened. If it returns false, run() ends instead. May be null.
    std::function<bool(const Identity&)> may_serve = {};
    // If false, empty disks are an error, whatever the token, `may_init` and the peers say.
    bool may_make_node = true;

    [[nodiscard]] bool makes_node(const Options& options) const {
        return may_make_node && (may_init || !token.empty() || !options.peers.addresses.empty());
    }
};

// The resources of the process, which outlive their users. The disks of the Worlds are not used.
struct Process {
    runtime::World* control = nullptr;
    std::vector<runtime::World*> io;
    runtime::Drives* drives = nullptr;
    crypto::KeySource* keys = nullptr;
    // While set to true, the ports stay bound when a listener closes, so that clients wait for the
    // next listener. May be null.
    std::function<void(bool)> keep_ports = {};
    std::function<Result<void>(const std::string&)> check_mounted = {};  // as in disks::SetOptions
};

class Service {
  public:
    // Of `options` it sets `stop`, `on_superseded`, `on_damaged_index` and `alert_channels` itself.
    // `on_ready`, which may be null, is called each time that node() has begun to serve.
    static std::unique_ptr<Service> make(Process process, Options options,
                                         BootstrapOptions bootstrap,
                                         std::function<void()> on_ready = {});
    virtual ~Service() = default;

    // Call once. Returns when everything is closed: after ask_to_stop(), or because a start has
    // failed. If its disks are the cause, a member of a cluster waits instead (blocked_member.h).
    virtual runtime::Task<Result<void>> run() = 0;
    virtual void ask_to_stop() = 0;
    // Null while it starts, stops, or opens again. Not to be kept across a co_await.
    virtual Node* node() = 0;
    // Replaces root's key pairs, also for later reopenings. Call only while node() is not null.
    virtual Result<void> set_root(admin::RootCredentials pairs) = 0;
};

}  // namespace hamster::node
