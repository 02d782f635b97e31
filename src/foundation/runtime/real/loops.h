// Creates and runs the event loops of a real process, each an Asio io_context on its own thread.
// There is one control event loop, on which a node runs Raft and its background work, and several
// I/O loops, on which it serves S3 connections. Each loop gets a `World` (runtime/world.h) with the
// real clock, disk and network. This layer is thin and holds no policy.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "runtime/drives.h"
#include "runtime/world.h"

namespace hamster::runtime::real {

struct Options {
    std::size_t io_loops = 0;      // 0: one per core
    std::size_t pool_threads = 0;  // 0: 4 + 2 per core
    std::string data_dir;          // root of the Disk; empty: no disk (clients)
    bool create_data_dir = false;  // made with mode 0700 when absent; otherwise kNotFound
};

// Create one per process. The control loop runs on the thread that calls run(); each I/O loop has a
// thread of its own.
class Loops {
  public:
    // Fails with kUnavailable if the process gets too few threads or descriptors.
    static Result<std::unique_ptr<Loops>> create(Options options);
    virtual ~Loops() = default;
    virtual World& control() = 0;
    virtual std::vector<World*> io() = 0;
    // Returns the loop whose thread has this name, and starts it at the first call. It runs until
    // run() ends. If it cannot be started, the control loop stands in. Call it on the control loop.
    virtual World& worker(const std::string& name) = 0;
    // Available also without a data directory. When run() ends, it fails all pending I/O of the
    // guarded drives, the open data directories that have I/O threads of their own
    // (Drive::cut_off()).
    virtual Drives& drives() = 0;
    // Runs `main` on the control loop until it returns (its value is the exit code), then stops and
    // joins all threads; tasks still suspended then are destroyed. Once. `on_signal` is called on
    // the control loop for SIGTERM, SIGINT and SIGHUP. One that arrives while `main` ends is lost,
    // so a program that goes on afterwards passes null: signals then keep their usual effect.
    virtual int run(Task<int> main, std::function<void(int)> on_signal) = 0;
};

}  // namespace hamster::runtime::real
