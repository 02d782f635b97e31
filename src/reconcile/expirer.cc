#include "reconcile/expirer.h"

#include <algorithm>
#include <utility>

#include "meta/schema/lifecycle.h"

namespace hamster::reconcile {

namespace {

constexpr std::uint32_t kWorkAtOnce = 300;  // rows: some milliseconds in which nothing else applies
constexpr runtime::Micros kExpireEvery = std::chrono::seconds(1);  // one read, if nothing is due

// Whether something is due, and this node ends it. Two may for a moment, which does no harm.
Result<bool> has_expiry_work(const ReconcileContext& context) {
    const meta::View view = context.metadata->here();
    TRY_ASSIGN(const auto next_ms, view.next_due());
    TRY_ASSIGN(const meta::View::Times times, view.times());
    const std::uint64_t now_ms = meta::expiry_time(context.metadata->stamp_now(), times.lock_ms);
    if (!next_ms || *next_ms > now_ms) return false;
    return context.is_first_up(view);
}

jobs::Step expire_some(const ReconcileContext* context, base::Counter* ended, jobs::Job* job) {
    CO_TRY_ASSIGN(const bool has_work, has_expiry_work(*context));
    if (!has_work) co_return jobs::Next::idle();
    proto::Command command;
    command.mutable_expire()->set_limit(kWorkAtOnce);
    command.mutable_expire()->set_allows_short_days(context->options->allows_short_days);
    const auto answer = co_await context->commit(std::move(command));
    if (!answer) co_return context->wait_or_fail(answer.error());
    ended->add(answer->ended());
    job->report({.done = job->status().progress.done + answer->ended(), .unit = "versions"});
    co_return jobs::Next::more();
}

}  // namespace

jobs::Spec expiry_job(const ReconcileContext* context, base::Metrics* metrics) {
    base::Counter* const ended =
        &metrics->counter("hamster_lifecycle_expired_total",
                          "Versions and unfinished uploads that lifecycle rules have ended, as far "
                          "as this node saw to it");
    const runtime::Micros every = std::min(kExpireEvery, context->interval());
    return {.name = "expiry", .every = every, .first_after = every, .step = [=](jobs::Job* job) {
                return expire_some(context, ended, job);
            }};
}

}  // namespace hamster::reconcile
