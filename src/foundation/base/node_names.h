// Replaces node ids with node names in log messages. Code writes the word `node` and the node's id,
// which is unique for ever, and the log shows the operator's name for the node in its place. There
// is one table for the process, which the cluster module fills. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "base/ids.h"

namespace hamster::base {

// Records a node's name for the life of the process, even after the node has left. An empty name
// means that it has none.
void name_node(const NodeId& node, std::string_view name);
// Returns the text with each id that follows the word `node` replaced by the node's name, if that
// is known.
std::string with_node_names(std::string_view text);

}  // namespace hamster::base
