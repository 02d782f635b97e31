#include "transfer/import/run.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "meta/schema/replication.h"
#include "meta/view/imports.h"
#include "s3client/listings.h"

namespace hamster::transfer {

using runtime::Task;

bool is_key_refused(const s3client::Failure& failure) {
    return failure.status == 401 || failure.code == "InvalidAccessKeyId" ||
           failure.code == "SignatureDoesNotMatch" || failure.code == "RequestTimeTooSkewed" ||
           failure.code == "ExpiredToken" || failure.code == "InvalidToken";
}

ImportRun::ImportRun(const Context* context, proto::Import job,
                     std::unique_ptr<s3client::Client> source)
    : context_(context),
      job_(std::move(job)),
      source_(std::move(source)),
      throttle_(context),
      full_width_(job_.parallel() > 0 ? job_.parallel() : context->options.parallel),
      width_(full_width_) {
    throttle_.set_rate(job_.bytes_per_s());
}

proto::Caller ImportRun::caller() const {
    proto::Caller caller = job_.caller();
    caller.set_cause(proto::CAUSE_IMPORT);
    return caller;
}

bool ImportRun::is_over() {
    if (!context_->leads()) end();
    return is_over_;
}

void ImportRun::end() {
    if (std::exchange(is_over_, true)) return;
    throttle_.set_rate(0);
    if (source_) source_->abort();
}

void ImportRun::fail(std::string why) {
    if (!is_over()) failure_ = std::move(why);
    end();
}

Task<void> ImportRun::watch() {
    for (;;) {
        const bool goes_on = co_await pause(context_->options.look_every_ms);
        if (!goes_on) break;
        const auto job = meta::import_job(context_->metadata->here(), job_.number());
        if (!job) continue;
        const std::optional<proto::Import>& row = *job;
        if (!row || row->state() != proto::Import::RUNNING) break;
        throttle_.set_rate(row->bytes_per_s());
    }
    end();
}

Task<bool> ImportRun::pause(std::uint64_t ms) {
    constexpr std::uint64_t kEndCheckMs = 100;
    while (ms > 0 && !is_over()) {
        const std::uint64_t nap_ms = std::min(ms, kEndCheckMs);
        co_await context_->pause(nap_ms);
        ms -= nap_ms;
    }
    co_return !is_over();
}

Task<bool> ImportRun::back_off(std::uint32_t failures, std::string why) {
    if (trouble_.empty()) trouble_since_ms_ = context_->metadata->stamp_now();
    trouble_ = base::as_valid_utf8(why.substr(0, meta::kMaxFailureBytes));
    ++backing_off_;
    const bool goes_on = co_await pause(context_->retry_ms(failures));
    --backing_off_;
    co_return goes_on;
}

void ImportRun::note_success() {
    constexpr std::size_t kRoundsToGrow = 4;
    if (backing_off_ > 0) return;
    trouble_.clear();
    trouble_since_ms_ = 0;
    if (width_ < full_width_ && ++successes_ >= kRoundsToGrow * width_) {
        ++width_;
        successes_ = 0;
    }
}

void ImportRun::note_failure(const s3client::Failure& failure) {
    if (failure.status != 429 && failure.status != 503) return;
    width_ = std::max<std::size_t>(width_ / 2, 1);
    successes_ = 0;
}

Task<bool> ImportRun::is_hopeless(s3client::Failure failure, std::uint32_t* strikes) {
    constexpr std::uint32_t kMostStrikes = 6;
    bool counts = failure.is_unusable ||
                  (!failure.is_passing() && !is_key_refused(failure) && failure.status != 403);
    if (counts) {
        const auto listed = co_await s3client::list_buckets(source());
        counts = listed || listed.error().code == "AccessDenied";
    }
    *strikes = counts ? *strikes + 1 : 0;
    co_return *strikes >= kMostStrikes;
}

Task<std::optional<meta::View>> ImportRun::view() {
    for (std::uint32_t failures = 1; !is_over(); ++failures) {
        auto view = co_await context_->metadata->view();
        if (view) co_return std::move(*view);
        co_await back_off(failures, "the metadata cannot be read: " + view.error().context);
    }
    co_return std::nullopt;
}

}  // namespace hamster::transfer
