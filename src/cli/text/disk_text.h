// Texts about disks: their table, and what the verbs of `hamster disk` ask and answer. Pure.
#pragma once

#include <string>
#include <vector>

#include "admin/ops/cluster_status.h"
#include "admin/ops/disks/disks.h"

namespace hamster::cli {

// These end with a line feed.
std::string disk_list_text(const admin::DiskList& list);
std::string free_paths_text(const admin::FreePaths& found);
// For `hamster status`: of many disks only those that need a word. Empty: each node has one.
std::string disks_in_status_text(const admin::LeaderView& cluster);

// "n1/d2, n1/d3". Empty: no disk of this member is down, or it has only one.
std::string down_disks_text(const admin::MemberStatus& member);
// Those of a node's several disks that may hold shards, and that a scrub cannot read now.
std::vector<std::string> unread_disks(const std::vector<admin::DiskStatus>& disks);
// What is under way on a disk, and what that waits for. Empty: nothing.
std::string disk_work_text(const admin::DiskStatus& disk);
std::string added_disk_text(const admin::AddedDisk& added);
// Ends with the question.
std::string disk_loss_text(const admin::DiskRemoval& answer);

}  // namespace hamster::cli
