// Keeps one sender for each webhook while this node leads, and tells each what the metadata says
// about it. No sender waits for another one, and no write for any. Control loop.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/ids.h"
#include "feed/context.h"

namespace hamster::feed {

class WebhookSender;

class WebhookSenders {
  public:
    // `context` outlives it.
    explicit WebhookSenders(const Context* context);

    // Until the node stops.
    runtime::Task<void> loop();
    // Ends all requests. While the gate is open.
    void close();

  private:
    void look();
    Result<void> follow_metadata();

    const Context* context_;
    base::Counter* arrived_;
    base::Counter* failed_;
    std::map<std::string, std::shared_ptr<WebhookSender>> senders_;
    std::optional<base::LogIndex> followed_;  // nullopt: nothing yet, as this leader
};

}  // namespace hamster::feed
