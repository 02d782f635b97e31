// Interfaces for a node that stores data on several devices. A `Drive` is one open data directory,
// which the manual calls a disk. It consists of the interface to its files (`Disk`), the hardware
// below it (`Device`) and its blocking threads. `Drives` opens them.
//
// A failing device can block a system call for ever, and must not take the node with it. So a drive
// can be guarded: its system calls then run on threads of its own, under a timeout. A guarded drive
// can be cut off, which fails all its pending and later I/O at once, even while threads are still
// stuck in the kernel. Thread-safe, except where noted.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/world.h"

namespace hamster::runtime {

// The block device under a directory. A string is empty if its value is unknown.
struct Device {
    std::string key;   // equal for directories that fail together, such as two partitions of a disk
    std::string name;  // /dev/sdb, or as in unresolved_device.h
    std::string serial;
    std::string model;
    bool is_rotational = false;
    bool is_system = false;  // it holds the root file system
    // Equal for directories that share their free space, such as two datasets of a ZFS pool.
    std::string file_system = {};
};

// One data directory, from when it is opened until it fails. Its open files keep it alive. Its
// destructor never waits for the device.
class Drive {
  public:
    virtual ~Drive() = default;
    [[nodiscard]] virtual const std::string& path() const = 0;
    [[nodiscard]] virtual const Device& device() const = 0;
    virtual Disk& disk() = 0;
    // For work that may block on this device. CPU-bound work is forwarded to the process-wide pool.
    virtual BlockingPool& pool() = 0;

    // Moves the drive's I/O from the process-wide threads to its own, for a node that can run
    // without this drive. From now on no call blocks an event loop, and a call that is stuck for
    // `limit` cuts the drive off. Only Disk::lock() may still block, for at most two seconds
    // (kTimeout), so open the lock file first.
    virtual void guard(Micros limit) = 0;
    [[nodiscard]] virtual bool is_guarded() const = 0;
    // Fails all calls that began since guard(), and all later ones, with kIo. Their buffers are not
    // touched afterwards. A write that was in flight may still reach the device; until it has, file
    // locks stay held.
    virtual void cut_off(std::string why) = 0;
    // Returns an empty string if the drive is not cut off.
    [[nodiscard]] virtual std::string why_cut_off() const = 0;
    // How long a call that began since guard() has been pending while no write has completed on the
    // device.
    [[nodiscard]] virtual Micros stuck_for() const = 0;
};

class Folder;  // folder.h

class Drives {
  public:
    virtual ~Drives() = default;
    // Writes nothing, except that `create` creates a missing directory. Fails with kNotFound,
    // kDenied or kIo, or with kTimeout if the path hangs. Call it only on the control loop.
    virtual Task<Result<std::shared_ptr<Drive>>> open(std::string path, bool create) = 0;
    // Like open(), for a directory that the node shares with other programs. A call of the result
    // that is stuck for `limit` cuts it off. Unless it is overridden, it builds on open().
    virtual Task<Result<std::shared_ptr<Folder>>> open_folder(std::string path, bool create,
                                                              Micros limit);
    // Returns the mount points of local file systems, without accessing any of them.
    virtual std::vector<std::string> mount_points() = 0;
};

// Returns a copy of `world` that uses the files and threads of `drive`, which must outlive it.
inline World world_on(const World& world, Drive* drive) {
    return {world.executor, world.clock, world.random, drive->disk(), world.network, drive->pool()};
}

}  // namespace hamster::runtime
