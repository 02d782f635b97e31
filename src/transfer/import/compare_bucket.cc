#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "transfer/import/comparison.h"
#include "transfer/import/stages.h"
#include "transfer/import/walks.h"

namespace hamster::transfer {

using runtime::Task;

namespace {

class ListingMerge {
  public:
    ListingMerge(ImportRun* run, ImportLedger* ledger, const base::BucketId& id)
        : run_(run),
          ledger_(ledger),
          source_(run, ledger->bucket(), ledger->progress().done_to()),
          own_(run, ledger->bucket(), id, ledger->progress().done_to()),
          digests_{.source = ledger->bucket().source_digest(),
                   .own = ledger->bucket().own_digest()} {}

    // Whether it has come to the end.
    Task<bool> run() {
        for (;;) {
            const s3client::ListedVersion* const there = co_await source_.peek();
            const ComparedVersion* const here = co_await own_.peek();
            if (run_->is_over()) co_return false;
            if (source_.has_given_up()) break;
            if (there != nullptr && (here == nullptr || there->key <= here->listed.key)) {
                co_await compare_key(there->key);
            } else if (here != nullptr) {
                co_await compare_key(here->listed.key);
            } else {
                co_return true;
            }
        }
        co_await ledger_->leave_out_bucket(source_.obstacle());
        co_return false;
    }

  private:
    // Not Options::page_size: what is found must not depend on it.
    static constexpr std::size_t kWindow = 10'000;

    Task<void> compare_key(std::string key) {
        ComparedSide there;
        ComparedSide here;
        ImportTally tally;
        do {
            for (;;) {
                const s3client::ListedVersion* const next = co_await source_.peek();
                there.has_more = next != nullptr && next->key == key;
                if (!there.has_more || there.versions.size() >= kWindow) break;
                ++run_->versions_done;
                digests_.source = chained(digests_.source, *next);
                there.versions.push_back({.listed = source_.pop()});
            }
            for (;;) {
                const ComparedVersion* const next = co_await own_.peek();
                here.has_more = next != nullptr && next->listed.key == key;
                if (!here.has_more || here.versions.size() >= kWindow) break;
                digests_.own = chained(digests_.own, next->listed);
                here.versions.push_back(own_.pop());
            }
            compare_sides(&there, &here, &tally);
        } while (there.has_more || here.has_more);
        if (!source_.has_given_up())
            co_await ledger_->pass(std::move(key), std::move(tally), digests_);
    }

    ImportRun* run_;
    ImportLedger* ledger_;
    SourceWalk source_;
    OwnWalk own_;
    ImportLedger::Digests digests_;
};

Task<void> wake_lifecycle(ImportRun* run, base::BucketId bucket) {
    proto::Command command;
    *command.mutable_caller() = run->caller();
    command.mutable_rest_lifecycle()->set_bucket_id(std::string(bucket.view()));
    for (std::uint32_t failures = 1; !run->is_over(); ++failures) {
        const auto answer = co_await run->context().metadata->propose(command);
        if (answer) co_return;
        co_await run->back_off(failures,
                               "cannot start the lifecycle rules: " + answer.error().context);
    }
}

}  // namespace

Task<void> compare_bucket(ImportRun* run, ImportLedger* ledger) {
    const auto id = co_await made_bucket_id(run, ledger->bucket().name());
    if (!id) co_return;
    ListingMerge merge(run, ledger, *id);
    const bool is_compared = co_await merge.run();
    if (!is_compared) co_return;
    if (has_faults(ledger->bucket().counts())) {
        std::string text = fmt::format(
            "the bucket is not complete, so no lifecycle rule acts on it. Import it again, or let "
            "rules act: hamster import wake {}",
            ledger->bucket().name());
        co_await ledger->find_of_bucket(proto::Finding::NOTE, std::move(text));
        co_return;
    }
    // First, so that no later run compares what the rules have begun to delete.
    co_await ledger->step();
    co_await wake_lifecycle(run, *id);
}

}  // namespace hamster::transfer
