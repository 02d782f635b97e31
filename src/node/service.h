// A node from the start of its process to the end, for `hamster serve` and the simulator alike. It
// finds the disks, makes the node if it is new, and opens it again whenever that is needed: after a
// recovery elsewhere, or when the metadata store has lost its disk. Control loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/node.h"
#include "runtime/drives.h"

namespace hamster::node {

// What becomes of empty disks, besides what Options::peers says.
struct Beginning {
    std::string token;
    bool may_init = false;
    // Asked before the node is opened. False: run() ends without that. May be null.
    std::function<bool(const Identity&)> may_serve = {};

    [[nodiscard]] bool makes_node(const Options& options) const {
        return may_init || !token.empty() || !options.peers.addresses.empty();
    }
};

// All that these point to outlives whoever is given them. The disks of the Worlds are not used.
struct Process {
    runtime::World* control = nullptr;
    std::vector<runtime::World*> io;
    runtime::Drives* drives = nullptr;
    crypto::KeySource* keys = nullptr;
    // While true, clients of a listener that closes wait for the next one. May be null.
    std::function<void(bool)> keep_ports = {};
    std::function<Result<void>(const std::string&)> check_mounted = {};  // as in disks::SetOptions
};

class Service {
  public:
    // Of `options` it sets `stop`, `on_superseded` and `on_damaged_index` itself. `on_ready`, which
    // may be null, is called each time that node() has begun to serve.
    static std::unique_ptr<Service> make(Process process, Options options, Beginning beginning,
                                         std::function<void()> on_ready = {});
    virtual ~Service() = default;

    // Once. Returns when all is closed: after ask_to_stop(), or because a start has failed.
    // A member of a cluster waits instead if its disks are the cause (blocked_member.h).
    virtual runtime::Task<Result<void>> run() = 0;
    virtual void ask_to_stop() = 0;
    // Null while it starts, stops, or opens again. Not to be kept across a co_await.
    virtual Node* node() = 0;
    // Only while there is a node(). They also count whenever it is opened again.
    virtual Result<void> set_root(admin::RootCredentials pairs) = 0;
};

}  // namespace hamster::node
