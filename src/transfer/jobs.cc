#include "transfer/jobs.h"

#include <utility>

#include "transfer/baton_carrier.h"
#include "transfer/import/imports.h"
#include "transfer/replication/links.h"
#include "transfer/site/follower.h"
#include "transfer/site/site_jobs.h"

namespace hamster::transfer {

Jobs::Jobs(runtime::World* control, jobs::Runner* runner, Context context)
    : context_(std::move(context)), group_(runner, "transfer") {
    context_.is_stopping = [this] { return group_.is_ending(); };
    on_control_ = context_;
    on_control_.world = control;
    batons_ = std::make_shared<BatonCarrier>(&context_);
    context_.batons = batons_.get();
}

void Jobs::start() {
    group_.add(site_spec(&context_));
    group_.add(site_upkeep_spec(&context_));
    group_.add(follower_spec(&context_));
    group_.add(import_spec(&context_));
    group_.add(links_spec(&context_, on_control_.world, &group_));
}

}  // namespace hamster::transfer
