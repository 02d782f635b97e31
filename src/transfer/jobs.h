// Runs the import and the links where this node leads. How far they have come is in the metadata,
// so a crash or another leader loses nothing. Control loop.
#pragma once

#include <functional>

#include "runtime/sync.h"
#include "transfer/context.h"

namespace hamster::transfer {

// These two run on the loop of the context, which outlives them. Each returns when the node does
// not lead any more, soon and without waiting for another store, and leaves nothing running.
runtime::Task<void> run_imports(const Context* context);  // import/imports.cc
runtime::Task<void> run_links(const Context* context);    // replication/links.cc

class Jobs {
  public:
    // `leads` is called on the control loop.
    Jobs(runtime::World* control, Context context, std::function<bool()> leads);
    Jobs(const Jobs&) = delete;
    Jobs& operator=(const Jobs&) = delete;

    void start();
    // It returns at once. Before the metadata stops answering.
    void end() { role_.is_stopping = true; }
    // Once, also without start().
    runtime::Task<void> stop();
    [[nodiscard]] const Context& context_for_admin() const { return on_control_; }

  private:
    using Job = runtime::Task<void> (*)(const Context*);
    runtime::Task<void> follow_role();
    runtime::Task<void> run_while_leading(Job job);

    Role role_;
    Context context_;
    Context on_control_;
    std::function<bool()> leads_;
    runtime::Gate gate_;
};

}  // namespace hamster::transfer
