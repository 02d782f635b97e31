// The volumes of one simulated machine, and the paths that lead to them. Survives its crashes.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "runtime/sim/disk_state.h"
#include "runtime/sim/volume.h"
#include "runtime/sync.h"

namespace hamster::runtime::sim {

struct VolumeState {
    std::shared_ptr<DiskState> disk;
    Device device;
    bool is_dead = false;
    bool hangs = false;
    Signal moves;                                        // it may have ceased to hang
    std::map<std::string, std::function<bool()>> locks;  // by file: whether it is still taken
};

class Mounts {
  public:
    Mounts(Scheduler* scheduler, std::string machine, std::shared_ptr<DiskState> first);

    // As those of Machine.
    Volume& volume(const std::string& path);
    Volume& mount_new(const std::string& path);
    void mount(const std::string& path, Volume& volume) { by_path_[path] = &volume; }
    Volume& unmount(const std::string& path);

    Volume& first() { return volumes_.front(); }
    // Null: nothing is at `path` or above it. `inside`: the rest of the path.
    Volume* find(const std::string& path, std::string* inside) const;
    [[nodiscard]] std::vector<std::string> points() const;
    void crash();

  private:
    Volume& add(std::shared_ptr<DiskState> disk);

    Scheduler* scheduler_;
    std::string machine_;
    std::deque<Volume> volumes_;
    std::map<std::string, Volume*> by_path_;
    std::map<std::string, Volume*> bare_;  // what a path shows while nothing is mounted there
};

// For one incarnation, whose pool is `pool`.
std::unique_ptr<Drives> make_drives(Scheduler* scheduler, Mounts* mounts, BlockingPool* pool);

}  // namespace hamster::runtime::sim
