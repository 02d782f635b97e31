#include "transfer/jobs.h"

#include <utility>

namespace hamster::transfer {

using runtime::Task;

Jobs::Jobs(runtime::World* control, Context context, std::function<bool()> leads)
    : context_(std::move(context)), leads_(std::move(leads)) {
    context_.role = &role_;
    on_control_ = context_;
    on_control_.world = control;
}

void Jobs::start() {
    const runtime::Executor& control = on_control_.world->executor;
    runtime::spawn(control, gate_, "follow who leads", follow_role());
    runtime::spawn(control, gate_, "import", run_while_leading(run_imports));
    runtime::spawn(control, gate_, "replicate", run_while_leading(run_links));
}

Task<void> Jobs::stop() {
    end();
    co_await gate_.close();
}

Task<void> Jobs::follow_role() {
    for (bool goes_on = true; goes_on;) {
        role_.leads = leads_();
        goes_on = co_await on_control_.pause(context_.options.look_every_ms);
    }
}

Task<void> Jobs::run_while_leading(Job job) {
    for (bool goes_on = true; goes_on;) {
        if (context_.leads()) co_await runtime::run_on(context_.world->executor, job(&context_));
        goes_on = co_await on_control_.pause(context_.options.look_every_ms);
    }
}

}  // namespace hamster::transfer
