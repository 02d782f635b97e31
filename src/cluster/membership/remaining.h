// Whether the members that remain in an outage can do the work, by what they say of themselves and
// of their links (docs/adr/0062). Each answer is a sentence for people, or empty. Pure.
#pragma once

#include <set>
#include <span>
#include <string>

#include "base/ids.h"
#include "cluster/transport/link_watch.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

// The first member outside of `gone` that does not serve all requests, or may lack shards.
std::string who_is_unfit(const proto::ClusterStatus& status, const std::set<base::NodeId>& gone);

// The first of these links that lies between two members outside of `gone`.
std::string who_is_cut_off(const proto::ClusterStatus& status,
                           std::span<const proto::MissingLink> links,
                           const std::set<base::NodeId>& gone);

// What these two cannot know, because members that remain run an older release. `tried`: what
// LinkWatch::try_between() says of those members.
std::string what_is_not_checked(const proto::ClusterStatus& status, const LinkReports& tried);

}  // namespace hamster::cluster
