#include "runtime/sim/mounts.h"

#include <utility>

namespace hamster::runtime::sim {

Mounts::Mounts(Scheduler* scheduler, std::string machine, std::shared_ptr<DiskState> first)
    : scheduler_(scheduler), machine_(std::move(machine)) {
    mount(kFirstVolume, add(std::move(first)));
}

Volume& Mounts::add(std::shared_ptr<DiskState> disk) {
    auto state = std::make_shared<VolumeState>();
    state->disk = std::move(disk);
    const std::string number = std::to_string(volumes_.size());
    state->device = {"sim" + number, "/dev/sim" + number, machine_ + "-" + number, "simulated"};
    return volumes_.emplace_back(std::move(state));
}

Volume& Mounts::volume(const std::string& path) {
    const auto found = by_path_.find(path);
    return found == by_path_.end() ? mount_new(path) : *found->second;
}

Volume& Mounts::mount_new(const std::string& path) {
    auto disk =
        std::make_shared<DiskState>(scheduler_, machine_, first().state()->disk, volumes_.size());
    Volume& made = add(std::move(disk));
    mount(path, made);
    return made;
}

Volume& Mounts::unmount(const std::string& path) {
    Volume*& bare = bare_[path];
    if (bare == nullptr) {
        bare = &mount_new(path);
        bare->device() = {"system", "/dev/system", machine_ + "-system", "simulated"};
        bare->device().is_system = true;
    }
    mount(path, *bare);
    return *bare;
}

Volume* Mounts::find(const std::string& path, std::string* inside) const {
    for (std::size_t end = path.size(); end > 0 && end != std::string::npos;
         end = path.rfind('/', end - 1)) {
        const auto found = by_path_.find(path.substr(0, end));
        if (found == by_path_.end()) continue;
        *inside = end < path.size() ? path.substr(end + 1) : "";
        return found->second;
    }
    return nullptr;
}

std::vector<std::string> Mounts::points() const {
    std::vector<std::string> paths;
    for (const auto& [path, volume] : by_path_) {
        const auto bare = bare_.find(path);
        if (bare == bare_.end() || bare->second != volume) paths.push_back(path);
    }
    return paths;
}

void Mounts::crash() {
    for (const Volume& volume : volumes_) {
        volume.state()->disk->disarm();
        volume.state()->disk->crash();
    }
}

}  // namespace hamster::runtime::sim
