#include "feed/restore/restores.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/encoding.h"
#include "base/log.h"
#include "meta/schema/restore.h"
#include "meta/view/restores.h"

namespace hamster::feed {

using runtime::Task;

namespace {

// Each of these has a planner, with its memory.
constexpr std::size_t kRestoresAtOnce = 4;
constexpr std::size_t kPreviewsAtOnce = 2;
constexpr std::size_t kRestingPreviews = 4;
constexpr auto kPreviewRests = std::chrono::minutes(1);
constexpr RestoreLimits kPreviewLimits{.keys = 1000, .parts = 20'000};
constexpr int kPlansOfOnePage = 40;  // while the feed is read: two million records

base::Counter& restored_keys(base::Metrics* metrics, const char* outcome) {
    return metrics->counter("hamster_restore_keys_total",
                            "Keys that restores have looked at while this node led",
                            {{"outcome", outcome}});
}

}  // namespace

Restores::Restores(const Context* context)
    : context_(context),
      previews_(kPreviewsAtOnce),
      running_(context->metrics->gauge("hamster_restores_running",
                                       "Buckets that are being brought back to a past moment")),
      changed_(restored_keys(context->metrics, "changed")),
      unchanged_(restored_keys(context->metrics, "unchanged")),
      left_out_(restored_keys(context->metrics, "left_out")) {}

Task<void> Restores::run() {
    std::uint64_t pause_ms = context_->options.look_every_ms;
    while (true) {
        const bool go_on = co_await context_->pause(pause_ms);
        if (!go_on) co_return;
        const runtime::Time begun = context_->control->clock.now();
        resting_.remove_if(
            [begun](const Resting& one) { return begun - one.since > kPreviewRests; });
        const bool has_gone_on = co_await round();
        // Clients get half of the time at least. If they keep the node busy, a round takes longer.
        const auto took_us = (context_->control->clock.now() - begun).count();
        pause_ms = has_gone_on ? 1 + static_cast<std::uint64_t>(took_us) / 1000
                               : context_->options.look_every_ms;
    }
}

Task<bool> Restores::round() {
    if (context_->metadata->level() < meta::kHasFeedFrom) co_return false;
    auto restores = meta::running_restores(context_->metadata->here());
    if (!restores) co_return false;
    running_.set(static_cast<std::int64_t>(restores->size()));
    restores->resize(context_->leads() ? std::min(restores->size(), kRestoresAtOnce) : 0);
    std::erase_if(planners_, [&restores](const auto& one) {
        return std::ranges::find(*restores, one.first, &proto::Restore::id) == restores->end();
    });
    bool has_gone_on = false;
    for (const proto::Restore& restore : *restores) {
        if (!context_->leads()) break;
        std::unique_ptr<RestorePlanner>& planner = planners_[restore.id()];
        const RestoreLimits limits{.keys = context_->options.restore_step_keys};
        if (!planner) planner = std::make_unique<RestorePlanner>(moment_of(restore), limits);
        const auto stepped = co_await step(planner.get(), restore);
        has_gone_on = has_gone_on || stepped.has_value();
        if (stepped || stepped.error().context == last_complaint_) continue;
        last_complaint_ = stepped.error().context;
        LOG_INFO("feed", "a restore waits: {}", last_complaint_);
    }
    co_return has_gone_on;
}

Task<Result<void>> Restores::step(RestorePlanner* planner, proto::Restore restore) {
    auto planned = co_await plan_on_pool(planner, restore.done_to(), restore.id());
    CO_TRY_ASSIGN(const RestorePage page, std::move(planned));
    const bool reads_feed = page.done_to == restore.done_to() && !page.is_last;
    if (reads_feed || !context_->leads()) co_return Result<void>{};
    proto::Command command = step_of(restore, page);
    auto proposed = co_await context_->metadata->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, std::move(proposed));
    if (answer.status() == proto::Answer::OK) {
        count_progress(restore);
    } else if (answer.status() != proto::Answer::RESTORE_CHANGED) {  // that one is planned anew
        co_return fail(Code::kConflict, "its step was refused: " + answer.detail());
    }
    co_return Result<void>{};
}

Task<Result<RestorePage>> Restores::plan_on_pool(RestorePlanner* planner, std::string after,
                                                 std::string began) {
    auto work = [planner, view = context_->metadata->here(), after = std::move(after),
                 began = std::move(began)] { return planner->plan(view, after, began); };
    auto page = co_await runtime::run_blocking(&context_->control->pool, std::move(work),
                                               runtime::WorkKind::kBackground);
    co_return page;
}

void Restores::count_progress(const proto::Restore& before) {
    const auto found = meta::last_restore(context_->metadata->here(), moment_of(before).bucket);
    if (!found || !*found || (*found)->id() != before.id()) return;
    const proto::Restore& after = **found;
    const auto changed = [](const proto::Restore::Counts& c) { return c.restored() + c.deleted(); };
    const auto left_out = [](const proto::Restore::Counts& c) {
        return c.removed() + c.lost() + c.written();
    };
    changed_.add(changed(after.counts()) - changed(before.counts()));
    unchanged_.add(after.counts().unchanged() - before.counts().unchanged());
    left_out_.add(left_out(after.counts()) - left_out(before.counts()));
    if (after.state() == proto::Restore::RUNNING) return;
    LOG_INFO("feed", "the restore to {} has ended ({}): {} keys are changed, {} are left out",
             base::iso8601(after.to_ms()), meta::word_for(after.state()), changed(after.counts()),
             left_out(after.counts()));
}

Task<Result<RestorePage>> Restores::preview(BucketMoment moment, std::string after) {
    co_await previews_.acquire(1);
    std::unique_ptr<RestorePlanner> planner;
    const auto known = std::ranges::find_if(
        resting_, [&moment](const Resting& one) { return one.planner->moment() == moment; });
    if (known == resting_.end()) {
        planner = std::make_unique<RestorePlanner>(moment, kPreviewLimits);
    } else {
        planner = std::move(known->planner);
        resting_.erase(known);
    }
    Result<RestorePage> page = RestorePage{.done_to = after};
    for (int plans = 0; plans < kPlansOfOnePage && !context_->is_stopping; ++plans) {
        page = co_await plan_on_pool(planner.get(), after, std::string());
        if (!page || page->is_last || page->done_to != after) break;
    }
    if (page && !page->is_last) {
        if (resting_.size() == kRestingPreviews) resting_.pop_front();
        resting_.push_back({std::move(planner), context_->control->clock.now()});
    }
    previews_.release(1);
    co_return page;
}

}  // namespace hamster::feed
