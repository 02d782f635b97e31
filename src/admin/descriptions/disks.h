// The fields about the disks of the members. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutDisks = R"(
DisksRequest
  node: The name of a node. Empty: all nodes for ListDisks, the one that is asked for ListFreePaths.
AddDiskRequest ReplaceDiskRequest DrainDiskRequest DiskRequest RemoveDiskRequest AcceptDiskRequest
  node: The node of the disk. Empty: the one in its name, or else the one that is asked.
  disk: Such as `n1/d3` or `d3`; or its path, or its id in hex.
  path: One of the paths of ListFreePaths. Only the control socket of that node may name another
    directory. For a replacement, empty means where the old disk was.
  same_device: Take the directory although it is on the device of another disk, or of the system.
  agreed: Go on where the answer would else be a `question`.
  lost: Give up the data that only this disk has.
DiskList
  nodes: The nodes with their disks.
  layout: How objects are spread over the disks. Null without a leader.
  incomplete: Why only the node that was asked is listed, without its slots. Empty: all is known.
NodeDisks FreePaths
  node: The name of the node.
  host: The machine on which it runs.
  up: The leader hears from it.
  paths: The empty directories that can become its disks.
NodeDisks MemberStatus
  disks: Its disks, ordered by their numbers.
  mirrors: The copies of its metadata on its own disks. Null: it has one directory, or is down.
DiskStatus AddedDisk DiskDrain DiskRemoval FreePath
  disk: The name of the disk, such as `n1/d3`. A node never uses a number twice.
  disk_id: The id of the disk, in hex.
  path: Its directory, as seen last. Empty: not known.
  device: Such as `/dev/sdc`, as seen last. Empty: not known.
  serial: The serial number of the device. Empty: not known.
  model: The model of the device. Empty: not known.
  rotational: The kernel takes it for a hard disk.
  health: How the device is. With `hangs`, `failed` and `missing` it is down.
  reason: Why its health is not `ok`.
  state: Its part in the layout. `dead`: it is given up, but its shards have no other place yet.
    `drained` and `rebuilt`: it can be removed.
  out_seconds: How long it has been down.
  waits_for: Why it is not rebuilt, used or emptied yet. Empty: no reason.
  capacity_bytes: The size with which the layout counts it.
  unused_bytes: What stays empty on it when other disks are full.
  stored_bytes: The size of the shards on it.
  free_bytes: The free space of its file system.
  total_bytes: The size of its file system.
  full: It takes no new shards for lack of space.
  slots: Its slots in the layout.
  slots_owed: Slots that have moved away from it, but are not copied yet.
  blobs: Blobs that only this disk holds.
  shards_to_come: Shards that are still to be copied to it, or restored on it.
  bytes_to_come: The size of these shards.
  beyond_repair: Shards that it should have, and that cannot be restored.
  scrub_percent: How far its scrub is.
  replaces: The disk whose place it takes.
  replaced_by: The disk that takes its place.
  same_device_as: The disks that fail together with it.
  mirror: It has a current copy of the node's metadata.
  has_store: The metadata store lies on it.
  unnamed: The settings of its node do not name its path. The node remembers it all the same.
  read_only: It counts as failed because it takes no writes, but its shards are read.
  draining: The disk now gives its shards away.
  removed: The disk was removed.
  question: If it is there, nothing was done. Send the request again with `agreed` to go on.
AcceptedDisk UnusedCapacity
  disk: The name of the disk. Absent if its node has only one.
MirrorStatus
  wanted: On how many disks the node wants its metadata.
  current: On how many it is.
  survives: So many more devices may fail, and the metadata is kept.
  starts_without: So many more may fail, and the node still starts by itself.
  trouble: Why there are fewer copies than wanted.
  wants_own_devices: The node was not given -same-device, so disks on one device raise an alarm.
  fast_dir: The fast directory. Empty: there is none.
  fast_dir_trouble: Why it is not used. Empty: it is.
  unused_paths: The paths in its settings that are no disks of the node, each with the reason.
DurabilityCounts
  disks: What survives the loss of disks. It has a fourth amount: the third is for two failures, the
    fourth for three or more. Absent while each node has one disk.
Tolerance
  disks: How many disks can be lost at once. Absent while each node has one.
DrainQuestion
  disks_left: How many disks stay. Absent while each node has one.
  warning: What else survives less after the drain. Absent: nothing.
)";

}  // namespace hamster::admin
