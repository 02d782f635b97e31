#include "node/disks/open_set.h"

#include <utility>

#include "meta/snapshots/checkpoint_file.h"
#include "meta/snapshots/table_copies.h"

namespace hamster::node {

namespace {

runtime::Task<bool> is_whole_checkpoint(runtime::World* process, runtime::Disk* disk,
                                        std::string path) {
    // A large checkpoint refers to copies of RocksDB table files. Other names have the side 0.
    if (meta::side_of_copy(path.substr(path.rfind('/') + 1)) != 0) {
        const auto read = co_await meta::verify_copy(process, disk, std::move(path));
        co_return read.has_value();
    }
    const auto verified = co_await meta::verify_checkpoint(process, disk, std::move(path));
    co_return verified.has_value();
}

}  // namespace

disks::SetOptions set_options(runtime::World* process, const DiskOptions& options) {
    disks::SetOptions set;
    set.paths = options.paths;
    set.fast_dir = options.fast_dir;
    set.allows_same_device = options.allows_same_device;
    set.is_for_development = options.is_for_development;
    set.hang_limit = options.hangs_after;
    set.is_whole_checkpoint = [process](runtime::Disk* disk, std::string path) {
        return is_whole_checkpoint(process, disk, std::move(path));
    };
    return set;
}

}  // namespace hamster::node
