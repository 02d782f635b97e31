#include "reconcile/expirer.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "meta/schema/lifecycle.h"

namespace hamster::reconcile {

using runtime::Task;

namespace {
constexpr std::uint32_t kWorkAtOnce = 300;  // rows: some milliseconds in which nothing else applies
}

Expirer::Expirer(const ReconcileContext* context, base::Metrics* m)
    : context_(context),
      ended_(m->counter("hamster_lifecycle_expired_total",
                        "Versions and unfinished uploads that lifecycle rules have ended, as far "
                        "as this node saw to it")) {}

Result<bool> Expirer::has_work() const {
    const meta::View view = context_->metadata->here();
    TRY_ASSIGN(const auto next_ms, view.next_due());
    TRY_ASSIGN(const meta::View::Times times, view.times());
    const std::uint64_t now_ms = meta::expiry_time(context_->metadata->stamp_now(), times.lock_ms);
    if (!next_ms || *next_ms > now_ms) return false;
    return context_->is_first_up(view);
}

Task<Result<bool>> Expirer::expire_some() {
    CO_TRY_ASSIGN(const bool is_due, has_work());
    if (!is_due) co_return false;
    proto::Command command;
    command.mutable_expire()->set_limit(kWorkAtOnce);
    command.mutable_expire()->set_allows_short_days(context_->options->allows_short_days);
    auto proposed = co_await context_->metadata->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() != proto::Answer::OK) {
        co_return fail(Code::kConflict, "it was refused: " + answer.detail());
    }
    ended_.add(answer.ended());
    co_return true;
}

Task<void> Expirer::round() {
    co_await one_round_.acquire(1);
    for (bool go_on = true; go_on;) {
        const runtime::Time begun = context_->now();
        const auto expired = co_await expire_some();
        if (!expired) LOG_INFO("objects", "lifecycle rules: {}", expired.error().context);
        if (!expired || !*expired) break;
        const std::uint64_t took_ms = context_->ms_since(begun);
        go_on = co_await context_->pause(std::max(kPageGapMs, took_ms));
    }
    one_round_.release(1);
}

}  // namespace hamster::reconcile
