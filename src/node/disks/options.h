// What a node is told about its disks.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "runtime/drives.h"

namespace hamster::disks {
class DiskSet;
}  // namespace hamster::disks

namespace hamster::node {

struct DiskOptions {
    std::vector<std::string> paths;  // -data-dir, then -disks; absolute
    std::string fast_dir;            // empty: none
    bool allows_same_device = false;
    // Longer than a sleeping disk needs to spin up.
    runtime::Micros hangs_after = std::chrono::seconds(20);
    // A disk that is out of use is tried again: after this at first, and less often if it fails
    // again and again.
    runtime::Micros retry_after = std::chrono::seconds(10);
    runtime::Micros rebuild_after = std::chrono::minutes(10);  // max(): never by itself
    runtime::Micros look_every = std::chrono::milliseconds(250);
    // For a path of a disk: where the control API also listens, on none of the disks. Empty or
    // null: nowhere.
    std::function<std::string(const std::string&)> spare_address;

    // These are set by the Service. Without them the node has one disk, that of its World.
    disks::DiskSet* set = nullptr;
    runtime::Drives* drives = nullptr;
    // The node cannot go on as it is, for this reason: stop it and open it again.
    std::function<void(const std::string&)> reopen;
};

}  // namespace hamster::node
