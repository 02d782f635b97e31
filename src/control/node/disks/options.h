// The options for a node's disks (Options::disks): their paths, and the timeouts after which a disk
// counts as hung, is retried, or is given up and rebuilt on the others. The command line fills in
// the first fields, and `Service` the last three.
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
    std::string fast_dir;  // for the metadata store and the indexes, on an SSD; empty: none
    // Whether two disks (directories) may lie on one device (the hardware below them).
    bool allows_same_device = false;
    bool is_for_development = false;  // a new disk may lie on any file system
    // The I/O timeout. It is longer than a sleeping disk needs to spin up.
    runtime::Micros hangs_after = std::chrono::seconds(20);
    // The first delay before a disk that is out of use is retried. It grows with repeated failures.
    runtime::Micros retry_after = std::chrono::seconds(10);
    // a disk that is out of use for so long is given up; max(): never automatically
    runtime::Micros rebuild_after = std::chrono::minutes(10);
    // How often the disk supervisor polls the disks.
    runtime::Micros look_every = std::chrono::milliseconds(250);
    // Maps the path of a disk to the address of an extra control socket outside of all disks. If it
    // is null or returns an empty string, there is none.
    std::function<std::string(const std::string&)> spare_address;

    // These are set by the Service. Without them the node has one disk, that of its World.
    disks::DiskSet* set = nullptr;
    runtime::Drives* drives = nullptr;
    // Requests that the node be stopped and opened again, for the given reason.
    std::function<void(const std::string&)> reopen;
};

}  // namespace hamster::node
