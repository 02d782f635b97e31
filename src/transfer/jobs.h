// The jobs of this room: `import`, and `replication` for each link. The leader runs them. How far
// they have come is in the metadata, so a crash or another leader loses nothing. Control loop.
#pragma once

#include <memory>

#include "jobs/runner.h"
#include "transfer/context.h"

namespace hamster::transfer {

class Jobs {
  public:
    Jobs(runtime::World* control, jobs::Runner* runner, Context context);

    void start();
    // It returns at once. Before the metadata stops answering.
    void end() { group_.end(); }
    // Once, also without start(). It does not wait for another store.
    runtime::Task<void> stop() { return group_.stop(); }
    [[nodiscard]] const Context& context_for_admin() const { return on_control_; }

  private:
    Context context_;
    Context on_control_;
    std::shared_ptr<BatonCarrier> batons_;
    jobs::Group group_;
};

}  // namespace hamster::transfer
