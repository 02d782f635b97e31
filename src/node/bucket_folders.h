// Empty folders in the top of a disk, which stand for buckets as they do in MinIO. A folder is
// removed once its bucket exists, so that a deleted bucket does not come back. Control loop.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "node/disks/options.h"

namespace hamster::node {

// It is the name of a bucket, and of nothing that a node keeps there.
bool may_be_bucket_folder(std::string_view name);

// Before a node is made, whose disks must be empty: moves the folders to .new-buckets.
// It changes nothing if a disk has a node, or other people's files.
runtime::Task<Result<void>> set_folders_aside(DiskOptions disks);
// Whether that would move any.
runtime::Task<bool> has_folders_to_set_aside(DiskOptions disks);
// Undoes that, if the disks are refused.
runtime::Task<void> put_folders_back(DiskOptions disks);

struct BucketFolder {
    std::weak_ptr<runtime::Drive> drive;  // a disk that fails must be let go
    std::string path;                     // on the drive
    std::string bucket;
};

// On the disks of a running node, with those that were set aside.
runtime::Task<std::vector<BucketFolder>> find_bucket_folders(DiskOptions disks);
runtime::Task<Result<void>> remove_bucket_folder(BucketFolder folder);

}  // namespace hamster::node
