// The data directory on Linux. One Disk is shared by all loops of a process; every call may come
// from any of them. Blocking calls run on the pool.
#pragma once

#include <memory>
#include <string>

#include "runtime/world.h"

namespace hamster::runtime::real {

// `root` must exist, or is made (with parents, mode 0700) when `create` is set. Large durable
// writes run on `bulk`, if there is one: then no small write waits for a thread behind them.
Result<std::unique_ptr<Disk>> open_disk(std::string root, bool create, BlockingPool* pool,
                                        BlockingPool* bulk = nullptr);

struct Runner;  // drives/calls.h

// The same for a drive, which its files keep alive.
Result<std::unique_ptr<Disk>> open_disk(std::string root, bool create, const Runner& runner,
                                        std::weak_ptr<Drive> drive);

}  // namespace hamster::runtime::real
