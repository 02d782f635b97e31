// Keeps one job for each webhook while this node leads. No webhook waits for another one, and no
// write for any. Control loop.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "feed/context.h"

namespace hamster::feed {

class WebhookSenders {
  public:
    // `context` outlives it.
    explicit WebhookSenders(const Context* context);

    void start();

  private:
    jobs::Step add_jobs();
    runtime::Task<void> end_jobs();

    const Context* context_;
    base::Counter* arrived_;
    base::Counter* failed_;
    std::map<std::string, std::shared_ptr<jobs::Job>> jobs_;
    bool has_looked_ = false;  // as this leader
};

}  // namespace hamster::feed
