#include "feed/webhooks/senders.h"

#include <utility>

#include "feed/webhooks/sender.h"
#include "meta/view/feed_targets.h"

namespace hamster::feed {

namespace {

base::Counter* webhook_requests(base::Metrics* metrics, std::string outcome) {
    return &metrics->counter("hamster_webhook_requests_total",
                             "Events that this node has sent to webhooks, with each repeat",
                             {{"outcome", std::move(outcome)}});
}

}  // namespace

WebhookSenders::WebhookSenders(const Context* context)
    : context_(context),
      arrived_(webhook_requests(context->metrics, "arrived")),
      failed_(webhook_requests(context->metrics, "failed")) {}

runtime::Task<void> WebhookSenders::loop() {
    for (bool go_on = true; go_on;) {
        look();
        const Options& options = context_->options;
        go_on = co_await context_->pause(senders_.empty() ? options.look_every_ms
                                                          : options.webhook_poll_ms);
    }
}

void WebhookSenders::close() {
    for (const auto& [name, sender] : std::exchange(senders_, {})) sender->close();
    followed_.reset();
}

void WebhookSenders::look() {
    if (!context_->leads()) {
        close();
        return;
    }
    // Rows that cannot be read are an alarm of the status. Meanwhile the senders go on.
    const base::LogIndex applied = context_->metadata->driver().applied();
    if (followed_ != applied && follow_metadata()) followed_ = applied;
    for (const auto& [name, sender] : senders_) sender->advance();
}

// Two rows for each webhook.
Result<void> WebhookSenders::follow_metadata() {
    const meta::View view = context_->metadata->here();
    TRY_ASSIGN(const auto head, meta::feed_head(view));
    if (!head) return {};
    TRY_ASSIGN(auto targets, meta::feed_targets(view));
    auto before = std::exchange(senders_, {});
    for (proto::FeedTarget& target : targets) {
        auto cursor = meta::feed_cursor(view, target.name()).value_or(std::nullopt);
        if (!target.has_webhook() || !cursor) continue;
        std::shared_ptr<WebhookSender>& sender = senders_[target.name()];
        const auto old = before.find(target.name());
        if (old != before.end() && old->second->serves(target, *cursor)) {
            sender = std::move(old->second);
            before.erase(old);
        } else {
            sender = std::make_shared<WebhookSender>(context_,
                                                     WebhookSender::Counters{arrived_, failed_},
                                                     std::move(target), *cursor, !followed_);
        }
        sender->follow(std::move(*cursor), head->first());
    }
    for (const auto& [name, sender] : before) sender->close();
    return {};
}

}  // namespace hamster::feed
