#include "feed/export/exporter.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/encoding.h"
#include "base/log.h"
#include "feed/export/backlog.h"
#include "feed/export/next_file.h"
#include "meta/schema/feed.h"

namespace hamster::feed {

using runtime::Task;
using runtime::Time;

namespace {

// With the last file of the old destination, this ends before the command line gives up.
constexpr auto kTryOutPatience = std::chrono::seconds(15);
constexpr auto kStreamPatienceAtStop = std::chrono::seconds(2);
constexpr std::string_view kTriedOutText =
    "Hamster wrote this file to test that it can export its audit log to this bucket.\n"
    "To check the other files, download them and run: hamster audit verify FOLDER -public-key "
    "KEY\n";

// Empty unless there is an export that is on.
proto::FeedTarget export_that_is_on(const meta::View& view) {
    const auto found = meta::feed_target(view, meta::kAuditExport).value_or(std::nullopt);
    return found && !found->audit_export().is_off() ? *found : proto::FeedTarget();
}

}  // namespace

Exporter::Exporter(const Context* context)
    : context_(context),
      destinations_(context),
      rounds_(&context->control->clock, context->metrics, "feed", context->options.export_every_ms,
              context->options.export_every_ms),
      stream_(context, &destinations_) {}

void Exporter::start() {
    const runtime::Executor& executor = context_->control->executor;
    runtime::spawn(executor, *context_->gate, "export the feed", feed_loop());
    runtime::spawn(executor, *context_->gate, "export the node's stream", stream_.loop());
}

Task<void> Exporter::flush_stream() {
    co_await stream_.flush();
    is_flushed_ = true;
}

Task<void> Exporter::finish() {
    if (std::exchange(is_finished_, true)) co_return;
    if (stream_.has_records()) {
        runtime::Clock& clock = context_->control->clock;
        runtime::spawn(context_->control->executor, *context_->gate, "flush the node's stream",
                       flush_stream());
        const Time until = clock.now() + kStreamPatienceAtStop;
        while (!is_flushed_ && clock.now() < until) {
            co_await clock.sleep(std::chrono::milliseconds(5));
        }
    }
    destinations_.abort();
}

Task<Result<proto::ObjectLock>> Exporter::try_out(proto::FeedTarget* target,
                                                  proto::TargetSecrets secrets) {
    proto::AuditExport& to = *target->mutable_audit_export();
    bool may_take_region = !target->url().empty() && to.region().empty();
    if (may_take_region) to.set_region(s3::SigningIdentity().region);
    const Time deadline = context_->control->clock.now() + kTryOutPatience;
    const std::string name =
        fmt::format("{}/tests/{}-{}.txt", context_->cluster.hex(),
                    base::amz_date(context_->metadata->stamp_now()),
                    context_->control->random.id<base::RequestId>().hex().substr(0, 16));
    while (true) {
        CO_TRY_ASSIGN(const auto destination, destinations_.open(*target, secrets));
        auto lock = co_await destination->write(name, std::string(kTriedOutText), deadline);
        const std::string& wanted = destination->wanted_region();
        if (lock || !may_take_region || wanted.empty() || wanted == to.region()) co_return lock;
        to.set_region(wanted);
        may_take_region = false;
    }
}

Task<Result<void>> Exporter::take_leave(proto::FeedTarget target, proto::FeedCursor cursor) {
    // So that this node has the record of the change.
    const auto confirmed = co_await context_->metadata->view();
    CO_TRY(confirmed);
    const Time deadline = context_->control->clock.now() + kLastFilePatience;
    std::function<bool()> is_in_time = [this, deadline] {
        return context_->control->clock.now() < deadline;
    };
    auto written =
        co_await write_feed(std::move(target), std::move(cursor), deadline, std::move(is_in_time));
    co_return written;
}

Task<Result<void>> Exporter::move_cursor(std::uint64_t begun, std::uint64_t done_to,
                                         std::string error) {
    proto::Command command;
    proto::MoveCursor& move = *command.mutable_move_cursor();
    move.set_name(std::string(meta::kAuditExport));
    move.set_begun(begun);
    move.set_done_to(done_to);
    move.set_error(std::move(error));
    // A refusal says that the export has a new cursor by now, for another destination.
    const auto answer = co_await context_->metadata->propose(std::move(command));
    CO_TRY(answer);
    co_return Result<void>();
}

Task<Result<void>> Exporter::write_feed(proto::FeedTarget target, proto::FeedCursor cursor,
                                        Time deadline, std::function<bool()> goes_on) {
    CO_TRY_ASSIGN(const auto destination, destinations_.open(target));
    CO_TRY_ASSIGN(const auto head, meta::feed_head(context_->metadata->here()));
    const std::uint64_t end = head ? head->next() : 0;
    for (std::uint64_t done_to = cursor.done_to(); done_to + 1 < end;) {
        if (!goes_on()) co_return fail(Code::kTimeout, "more records wait");
        const meta::View view = context_->metadata->here();
        auto make = [&] {
            return next_feed_file(view, context_->cluster, done_to, destination->key());
        };
        auto made = co_await runtime::run_blocking(&context_->control->pool, make,
                                                   runtime::WorkKind::kComputes);
        CO_TRY_ASSIGN(std::optional<SignedFile> file, made);
        if (!file) break;
        done_to = file->last;
        const Time until = std::min(deadline, context_->control->clock.now() + kFilePatience);
        const auto written =
            co_await destination->write(std::move(file->name), std::move(file->bytes), until);
        CO_TRY(written);
        rounds_.count_file();
        const auto moved = co_await move_cursor(cursor.begun(), done_to, "");
        CO_TRY(moved);
    }
    co_return Result<void>();
}

Task<Result<void>> Exporter::look_at_feed() {
    proto::FeedTarget target;
    proto::FeedCursor cursor;
    {
        const meta::View view = context_->metadata->here();
        target = export_that_is_on(view);
        if (!target.has_audit_export()) co_return Result<void>();
        if (std::exchange(tried_secrets_, target.sealed_secrets()) != target.sealed_secrets()) {
            rounds_.forget();
        }
        CO_TRY_ASSIGN(const auto found, meta::feed_cursor(view, meta::kAuditExport));
        cursor = found.value_or(proto::FeedCursor());
        CO_TRY_ASSIGN(const meta::FeedBacklog backlog, export_backlog(view, target, cursor));
        CO_TRY_ASSIGN(const bool presses, is_pressing(view, backlog));
        // An earlier leader may have left an error behind.
        const bool has_work = backlog.records > 0 || !cursor.error().empty();
        if (!has_work || !rounds_.is_due(presses)) co_return Result<void>();
    }
    const std::function<bool()> is_still_mine = [this] {
        return !is_finished_ && context_->leads() &&
               export_that_is_on(context_->metadata->here()).sealed_secrets() == tried_secrets_;
    };
    const auto written = co_await write_feed(target, cursor, Time::never(), is_still_mine);
    if (!is_still_mine()) {
        if (!written)
            LOG_INFO("feed", "a round of the audit export ends: {}", written.error().context);
        co_return Result<void>();
    }
    rounds_.end(written);
    CO_TRY_ASSIGN(const auto now,
                  meta::feed_cursor(context_->metadata->here(), meta::kAuditExport));
    if (!now || now->error() == rounds_.error()) co_return Result<void>();
    auto told = co_await move_cursor(cursor.begun(), 0, rounds_.error());
    co_return told;
}

Task<void> Exporter::feed_loop() {
    const Options& options = context_->options;
    while (true) {
        const bool go_on =
            co_await context_->pause(std::min(options.look_every_ms, options.export_every_ms));
        if (!go_on || is_finished_) co_return;
        if (!context_->leads()) continue;
        const auto looked = co_await look_at_feed();
        if (!looked && rounds_.error().empty()) rounds_.end(looked);
    }
}

}  // namespace hamster::feed
