// Finds the disk that people mean. Pure.
#pragma once

#include <map>
#include <string>

#include "base/disk_id.h"
#include "base/result.h"
#include "proto/records.pb.h"

namespace hamster::admin {

struct NamedDisk {
    base::NodeId node;
    base::DiskId id;
    std::string name;
    std::string path;  // empty: its row has none
};

// `typed` is "n1/d3" or an id; or "d3" or an absolute path, which mean a disk of `node`.
// kNotFound names the disks that there are. kInvalid: two disks have that path.
Result<NamedDisk> disk_named(const std::map<base::NodeId, proto::Node>& members,
                             const base::NodeId& node, const std::string& typed);

// Without ".", doubled slashes and a slash at its end. kInvalid: it is not absolute, or has ".." or
// a control character.
Result<std::string> plain_path(const std::string& path);

}  // namespace hamster::admin
