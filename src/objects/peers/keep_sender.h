// Tells other nodes again and again which of their blobs are being read here. A node does not
// collect such a blob for Options::reader_lease_ms after it has heard this (KeptTable in pins.h).
#pragma once

#include <memory>
#include <vector>

#include "objects/local_node.h"
#include "objects/pins.h"

namespace hamster::objects {

class KeepSender {
  public:
    explicit KeepSender(const LocalNode* node) : node_(node) {}

    // The blobs are named to their holders while the result lives. Any loop.
    std::unique_ptr<const AwayPins> pin(std::vector<AwayBlob> blobs);
    // Until the node stops. Control loop.
    runtime::Task<void> run();

  private:
    runtime::Task<bool> keep_at(base::NodeId holder);

    const LocalNode* node_;
    const std::shared_ptr<AwayTable> away_ = std::make_shared<AwayTable>();
};

}  // namespace hamster::objects
