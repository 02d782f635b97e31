// The directories of a node that lie on different devices. Each has threads of its own, and can be
// given up while calls are stuck in it. Any thread, except where said.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/world.h"

namespace hamster::runtime {

// Begins the Device::name of a ZFS pool whose disks cannot be found out. Other nodes read it too.
inline constexpr std::string_view kUnseenPool = "zfs:";

// What a directory lies on. A text is empty if it is not known.
struct Device {
    std::string key;   // equal for directories that fail together, such as two partitions of a disk
    std::string name;  // /dev/sdb
    std::string serial;
    std::string model;
    bool is_rotational = false;
    bool is_system = false;  // it has the root file system
    // Equal for directories that share their free space, such as two datasets of a ZFS pool.
    std::string file_system = {};
};

// One directory, from its opening until it fails. Its files keep it alive. Destroying it never
// waits for the device.
class Drive {
  public:
    virtual ~Drive() = default;
    [[nodiscard]] virtual const std::string& path() const = 0;
    [[nodiscard]] virtual const Device& device() const = 0;
    virtual Disk& disk() = 0;
    // For work that may block on this device. Calculations go on to the pool of the process.
    virtual BlockingPool& pool() = 0;

    // For a node that can do without this drive. From here on no call blocks a loop, and a call
    // that is stuck for `limit` cuts the drive off. Only Disk::lock() may still wait, for two
    // seconds at most (kTimeout): open its file first. Before, it uses the threads of the process.
    virtual void guard(Micros limit) = 0;
    [[nodiscard]] virtual bool is_guarded() const = 0;
    // Ends all calls since guard(), and all later ones, with kIo; their memory is not touched any
    // more. A write that was under way may still arrive. Until then a lock stays taken.
    virtual void cut_off(std::string why) = 0;
    // Empty: it is not cut off.
    [[nodiscard]] virtual std::string why_cut_off() const = 0;
    // For how long a call since guard() has waited while no write has reached the device.
    [[nodiscard]] virtual Micros stuck_for() const = 0;
};

class Drives {
  public:
    virtual ~Drives() = default;
    // Writes nothing, unless `create` makes a missing directory. kNotFound, kDenied, kIo; kTimeout
    // if the path hangs. Control loop.
    virtual Task<Result<std::shared_ptr<Drive>>> open(std::string path, bool create) = 0;
    // Where local file systems are mounted. It touches none of them.
    virtual std::vector<std::string> mount_points() = 0;
};

// `world` with the files and the threads of the drive, which must outlive it.
inline World world_on(const World& world, Drive* drive) {
    return {world.executor, world.clock, world.random, drive->disk(), world.network, drive->pool()};
}

}  // namespace hamster::runtime
