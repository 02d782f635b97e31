#include "node/disks/open_set.h"

#include <utility>

#include "meta/recovery/checkpoint_file.h"

namespace hamster::node {

namespace {

runtime::Task<bool> is_whole_checkpoint(runtime::World* process, runtime::Disk* disk,
                                        std::string path) {
    const auto verified = co_await meta::verify_checkpoint(process, disk, std::move(path));
    co_return verified.has_value();
}

}  // namespace

disks::SetOptions set_options(runtime::World* process, const DiskOptions& options) {
    disks::SetOptions set;
    set.paths = options.paths;
    set.fast_dir = options.fast_dir;
    set.allows_same_device = options.allows_same_device;
    set.hang_limit = options.hangs_after;
    set.is_whole_checkpoint = [process](runtime::Disk* disk, std::string path) {
        return is_whole_checkpoint(process, disk, std::move(path));
    };
    return set;
}

}  // namespace hamster::node
