// Resolves the ways in which an operator can name a disk in a request: by its name, such as "n1/d3"
// for disk 3 of node n1, by its id, or by its path. The disk operations (disks.h) use it on the
// membership rows of the metadata. No I/O.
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
    std::string path;  // empty if the metadata has none
};

// `typed` is "n1/d3" or an id; or "d3" or an absolute path, which mean a disk of `node`. Fails with
// `kNotFound`, listing the existing disks, or with `kInvalid` if two disks have that path.
Result<NamedDisk> disk_named(const std::map<base::NodeId, proto::Node>& members,
                             const base::NodeId& node, const std::string& typed);

// Normalizes a path by removing ".", doubled slashes and a trailing slash. Fails with `kInvalid` if
// it is not absolute, or contains ".." or a control character.
Result<std::string> plain_path(const std::string& path);

}  // namespace hamster::admin
