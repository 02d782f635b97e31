// At the end, the disk holds what is referenced and little else.
#include <fmt/format.h>

#include <set>

#include "lone/run.h"
#include "meta/schema/limits.h"

namespace hamster::simulation::lone {

namespace {

Task<void> view_here(node::Node* node, std::optional<meta::View>* out) {
    auto view = co_await node->metadata().view();
    if (view) *out = *view;
}

}  // namespace

bool Scenario::settle_reconciler() {
    for (int round = 0; round < 6 && !report_.failed(); ++round) {
        if (!sim_.run_on(machine_, reconcile_here(node_.get()), std::chrono::hours(1)))
            return false;
        sim_.run_for(seconds(3));
    }
    return true;
}

void Scenario::check_space() {
    workers_.push_back(std::make_unique<Worker>(&stage_, plan_.seed, 1001));
    Worker* const checker = workers_.back().get();
    run_checker(checker->abort_uploads());
    if (plan_.delete_all) run_checker(checker->delete_all());
    if (report_.failed()) return;
    // After a start everything counts as read by other nodes for a minute.
    sim_.run_for(seconds(61));
    // Orphans age from when they are first seen.
    if (!settle_reconciler() || report_.failed()) return;
    if (stage_.server_offset_ms < most_offset_ms_) reached("space.clock-was-set-back");
    // Cluster time never goes back: a clock that was ahead holds collection up until it is passed.
    stage_.server_offset_ms =
        most_offset_ms_ + static_cast<std::int64_t>(meta::kOrphanGraceMs) + 3'600'000;
    machine_.set_clock_offset_ms(stage_.server_offset_ms);
    if (!settle_reconciler() || report_.failed()) return;
    count_space();
    if (report_.failed() || plan_.delete_all) return;
    run_checker(checker->verify_all());  // nothing that is referenced went
}

void Scenario::count_space() {
    std::optional<meta::View> view;
    if (!sim_.run_on(machine_, view_here(node_.get(), &view)) || !view) {
        return report_.violation("I10", "no view of the metadata");
    }
    std::set<std::string> blobs;
    std::uint64_t bytes = 0;
    const auto bucket = view->bucket(kBucket);
    if (!bucket || !*bucket) return report_.violation("I1", "the bucket is gone");
    const auto id = base::BucketId::from_bytes((*bucket)->bucket_id());
    meta::ListQuery query;
    query.limit = 10'000;
    const auto page = view->list_versions(*id, query, std::nullopt);
    if (!page) return report_.violation("I1", "the versions cannot be listed");
    for (const auto& entry : page->entries) {
        for (const auto& part : entry.version.parts()) {
            if (blobs.insert(part.blob_id()).second) bytes += part.size();
        }
    }
    const auto garbage = view->garbage(std::nullopt, 100);
    if (!garbage || !garbage->empty()) {
        return report_.violation("I11", "garbage is left after the grace has passed");
    }
    auto& metrics = node_->metrics();
    const auto gauge = [&](std::string_view name) {
        return static_cast<std::uint64_t>(metrics.gauge(name, "").value());
    };
    const std::uint64_t shards = gauge("hamster_shards_shards");
    if (shards != blobs.size() && !stage_.bodies_may_be_lost) {
        return report_.violation(
            "I11", fmt::format("{} shards on the disk, {} blobs referenced", shards, blobs.size()));
    }
    const auto& shard_options = plan_.options.shards;
    const std::uint64_t bound =
        5 * bytes / 2 + blobs.size() * 8192 +
        4 * (shard_options.segment_bytes + shard_options.small_segment_bytes);
    const std::uint64_t used = gauge("hamster_shards_disk_bytes");
    if (used > bound && !stage_.bodies_may_be_lost) {
        return report_.violation("I11",
                                 fmt::format("segments hold {} bytes for {} referenced; at most "
                                             "{} were expected",
                                             used, bytes, bound));
    }
    const auto& meta_options = plan_.options.meta;
    const std::uint64_t logs =
        6 * meta_options.wal_file_bytes +
        2 * std::min<std::uint64_t>(meta_options.flush_after_bytes, 8ULL << 20);
    if (machine_.allocated_bytes() > used + logs + (4ULL << 20)) {
        report_.violation("I11", fmt::format("{} bytes on the disk, {} of them in segments",
                                             machine_.allocated_bytes(), used));
    }
    reached("space.counted");
}

}  // namespace hamster::simulation::lone
