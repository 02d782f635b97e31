// The background tasks of the data path, loop by loop: read-ahead, slices on their way to other
// nodes, and the timer of watch.h. A task stays on the loop of the request that started it, and the
// node waits for all of them when it stops.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "base/disk_id.h"
#include "objects/peers/remote.h"
#include "objects/watch.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::objects {

// Bytes that may still be sent to a node or to one of its disks, or asked of it, by requests of one
// kind.
struct WindowKey {
    base::NodeId node;
    base::DiskId disk;  // zero: all disks of the node
    RemoteMethod what;
    std::size_t bytes;  // a node that gains disks gets new windows
    auto operator<=>(const WindowKey&) const = default;
};
using Windows = std::map<WindowKey, runtime::Semaphore>;

// Used on its own loop only.
class LoopState {
  public:
    LoopState(runtime::Executor loop, runtime::Clock* clock)
        : executor(std::move(loop)), clock_(clock) {}

    const runtime::Executor executor;
    runtime::Gate gate;
    Windows windows;

    // `watched` gets on_tick() while the Watch lives.
    std::unique_ptr<Watch> watch(Watched* watched);

  private:
    runtime::Task<void> tick();

    runtime::Clock* clock_;
    std::shared_ptr<WatchList> watched_ = std::make_shared<WatchList>();
};

class LoopStates {
  public:
    explicit LoopStates(runtime::Clock* clock) : clock_(clock) {}

    // Made when it is first asked for. Any loop.
    LoopState* of(const runtime::Executor& executor);
    // Waits for the tasks of all loops. Nobody may call of() for a new loop any more.
    runtime::Task<void> stop();

  private:
    runtime::Clock* clock_;
    std::mutex mutex_;  // guards the list only
    std::deque<LoopState> loops_;
};

}  // namespace hamster::objects
