#include "reconcile/usage_counter.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "meta/view/usage.h"

namespace hamster::reconcile {

using runtime::Task;

namespace {

constexpr std::uint32_t kUsageWorkAtOnce = 1000;  // rows: some milliseconds of apply

// Two nodes may count for a moment, which does no harm.
Result<bool> has_usage_work(const ReconcileContext& context) {
    const meta::View view = context.metadata->here();
    TRY_ASSIGN(const proto::Level level, view.level());
    if (level.level() < meta::kCountsUsageFrom) return false;
    // Locks stay as far behind cluster time as they were at the last command.
    TRY_ASSIGN(const meta::View::Times times, view.times());
    const std::uint64_t now_ms = std::max(context.metadata->stamp_now(), times.stamp_ms);
    TRY_ASSIGN(const bool is_due,
               meta::is_usage_due(view, times.lock_ms + (now_ms - times.stamp_ms)));
    if (!is_due) return false;
    return context.is_first_up(view);
}

// False: there was nothing to do.
Task<Result<bool>> count_some_usage(const ReconcileContext* context) {
    CO_TRY_ASSIGN(const bool has_work, has_usage_work(*context));
    if (!has_work) co_return false;
    proto::Command command;
    command.mutable_count_usage()->set_limit(kUsageWorkAtOnce);
    auto proposed = co_await context->metadata->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() != proto::Answer::OK) {
        co_return fail(Code::kConflict, "it was refused: " + answer.detail());
    }
    co_return true;
}

}  // namespace

Task<void> keep_usage_counted(const ReconcileContext* context) {
    std::uint64_t wait_ms = context->options->reconcile_interval_ms;
    while (true) {
        const bool go_on = co_await context->pause(wait_ms);
        if (!go_on) co_return;
        const runtime::Time begun = context->now();
        const auto counted = co_await count_some_usage(context);
        if (!counted) LOG_INFO("meta", "counting the usage: {}", counted.error().context);
        wait_ms = counted.value_or(false) ? std::max(kPageGapMs, context->ms_since(begun))
                                          : context->options->reconcile_interval_ms;
    }
}

}  // namespace hamster::reconcile
