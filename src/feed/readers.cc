#include "feed/readers.h"

#include <utility>

#include "base/log.h"
#include "feed/export/exporter.h"
#include "meta/schema/feed.h"
#include "meta/view/feed.h"
#include "meta/view/feed_targets.h"

namespace hamster::feed {

using runtime::Task;

namespace {

NodeStream::Clocks clocks_of(const Context& context) {
    return {.cluster_ms = [metadata = context.metadata] { return metadata->stamp_now(); },
            .steady_ms =
                [control = context.control] {
                    return static_cast<std::uint64_t>(
                        (control->clock.now() - runtime::Time()).count() / 1000);
                }};
}

}  // namespace

Readers::Readers(Context context)
    : node_stream_(clocks_of(context), context.metrics), context_(std::move(context)) {
    context_.gate = &gate_;
    context_.node_stream = &node_stream_;
    exporter_ = std::make_unique<Exporter>(&context_);
    follow_export();  // before the first request comes
}

Readers::~Readers() = default;

void Readers::start() {
    exporter_->start();
    runtime::spawn(context_.control->executor, gate_, "restore buckets", restores_.run());
    runtime::spawn(context_.control->executor, gate_, "follow the export", follow_loop());
    runtime::spawn(context_.control->executor, gate_, "webhooks", webhooks_.loop());
    runtime::spawn(context_.control->executor, gate_, "trim the feed", trim_loop());
}

Task<void> Readers::stop() {
    context_.is_stopping = true;
    webhooks_.close();
    co_await gate_.close();
}

void Readers::follow_export() {
    const auto target = meta::feed_target(context_.metadata->here(), meta::kAuditExport);
    if (target) node_stream_.follow(target->value_or(proto::FeedTarget()));
}

Task<void> Readers::follow_loop() {
    for (bool goes_on = true; goes_on;) {
        follow_export();
        goes_on = co_await context_.pause(context_.options.look_every_ms);
    }
}

Task<void> Readers::trim_loop() {
    while (true) {
        const bool go_on = co_await context_.pause(context_.options.look_every_ms);
        if (!go_on) co_return;
        if (!context_.leads()) continue;
        const auto is_due =
            meta::is_trim_due(context_.metadata->here(), context_.metadata->stamp_now());
        if (!is_due.value_or(false)) continue;
        proto::Command command;
        command.mutable_trim_feed();
        const auto trimmed = co_await context_.metadata->propose(std::move(command));
        if (!trimmed) LOG_INFO("feed", "old records stay for now: {}", trimmed.error().context);
    }
}

}  // namespace hamster::feed
