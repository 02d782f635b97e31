// Makes this node's row for the metadata from its options. An option that is not given keeps the
// value that the row had. Only for node/.
#pragma once

#include "base/ids.h"
#include "base/result.h"
#include "node/node.h"
#include "proto/records.pb.h"

namespace hamster::node {

// `before`: its row in the metadata, for what the options leave open; may be null.
Result<proto::Node> describe_self(runtime::World* control, const Options& options,
                                  base::NodeId node, const proto::Node* before);

}  // namespace hamster::node
