// Makes one answer of what the nodes have sent. Counters and histograms are added up. A gauge is
// added up only if the table in totals.cc says so; a figure of the whole cluster, which every node
// repeats, is taken from one node; any other gauge has no total. Pure.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "admin/ops/ask_members.h"
#include "admin/ops/metrics.h"
#include "base/metrics.h"
#include "proto/metrics.pb.h"

namespace hamster::admin {

proto::MetricsReply reply_with(const base::MetricsSnapshot& snapshot);

// Both leave the time to the caller.
ClusterMetrics merge_metrics(const std::vector<FromNode<proto::MetricsReply>>& nodes);
// Each series has span / step values. The newest points of all nodes count as the same time: no
// clock is compared, and the error is less than a step.
MetricsHistory merge_histories(const std::vector<FromNode<proto::HistoryReply>>& nodes,
                               std::chrono::seconds span);

}  // namespace hamster::admin
