#include "admin/usage_survey.h"

#include <algorithm>
#include <utility>

#include "meta/view/usage.h"
#include "meta/view/write_times.h"
#include "s3/ops/quotas.h"

namespace hamster::admin {

namespace {

constexpr std::size_t kQuotasSurveyedAtOnce = 1000;

// `kept` is sorted by `rank`, highest first. Of equal ones the earlier stays in front.
template <class Entry, class Rank>
void keep_highest(std::vector<Entry>* kept, Entry entry, Rank rank) {
    const auto at = std::ranges::upper_bound(*kept, rank(entry), std::greater(), rank);
    if (at == kept->end() && kept->size() == kSurveyKeeps) return;
    kept->insert(at, std::move(entry));
    if (kept->size() > kSurveyKeeps) kept->pop_back();
}

Result<void> survey_buckets(const meta::View& view, UsageSurvey* survey) {
    using Found = std::pair<base::BucketId, LargeBucket>;
    std::vector<Found> largest;
    TRY(meta::visit_usage(view, [&](const base::BucketId& id, const proto::Usage& usage) {
        survey->locked_bytes += usage.locked_bytes();
        if (usage.bytes() == 0 && usage.objects() == 0) return;
        keep_highest(&largest, {id, {{}, usage.bytes(), usage.objects(), usage.locked_bytes()}},
                     [](const Found& found) { return found.second.bytes; });
    }));
    survey->largest.reserve(largest.size());
    for (auto& [id, bucket] : largest) {
        TRY_ASSIGN(bucket.name, meta::name_of_bucket(view, id));
        TRY_ASSIGN(const proto::BucketCounters counters, view.counters(id));
        TRY_ASSIGN(const meta::WriteTimes times, meta::write_times_of(view, id, counters));
        if (times.last_ms) survey->last_writes_ms[bucket.name] = *times.last_ms;
        survey->largest.push_back(std::move(bucket));
    }
    return {};
}

void record_quota_use(QuotaUse use, UsageSurvey* survey) {
    if (use.is_nearly_full()) ++survey->nearly_full;
    keep_highest(&survey->fullest, std::move(use), [](const QuotaUse& one) {
        return one.limit == 0 ? 0 : static_cast<double>(one.used) / static_cast<double>(one.limit);
    });
}

Result<void> survey_quotas(const meta::View& view, UsageSurvey* survey) {
    for (std::string after;;) {
        TRY_ASSIGN(const auto page, meta::list_quotas(view, after, kQuotasSurveyedAtOnce));
        for (const meta::QuotaEntry& entry : page) {
            const std::string_view of = to_string(entry.of);
            const proto::Quota& quota = entry.quota;
            if (quota.has_bytes()) {
                record_quota_use({of, entry.name, "bytes", entry.used.bytes, quota.bytes()},
                                 survey);
            }
            if (quota.has_objects()) {
                record_quota_use({of, entry.name, "objects", entry.used.objects, quota.objects()},
                                 survey);
            }
            // Few quotas come near this limit, so the others get no series for it.
            QuotaUse metadata{of, entry.name, "metadata", entry.used.metadata_bytes,
                              meta::metadata_allowance(quota)};
            if (metadata.is_nearly_full()) record_quota_use(std::move(metadata), survey);
        }
        if (page.size() < kQuotasSurveyedAtOnce) return {};
        after = page.back().place;
    }
}

base::Collector of_largest(const UsageSurvey* survey, std::uint64_t LargeBucket::* figure) {
    return [=](base::SeriesSink& out) {
        for (const LargeBucket& bucket : survey->largest) {
            out.add({bucket.name}, static_cast<double>(bucket.*figure));
        }
    };
}

base::Collector of_fullest(const UsageSurvey* survey, std::uint64_t QuotaUse::* figure) {
    return [=](base::SeriesSink& out) {
        for (const QuotaUse& use : survey->fullest) {
            out.add({std::string(use.of), use.name, std::string(use.resource)},
                    static_cast<double>(use.*figure));
        }
    };
}

}  // namespace

std::string_view to_string(meta::QuotaOf of) {
    return of == meta::QuotaOf::kBucket ? "bucket" : "user";
}

Result<UsageSurvey> survey_usage(const meta::View& view) {
    UsageSurvey survey;
    TRY_ASSIGN(const proto::UsageProgress progress, meta::usage_progress(view));
    survey.is_counting = progress.stage() != proto::UsageProgress::DONE;
    TRY(survey_buckets(view, &survey));
    TRY(survey_quotas(view, &survey));
    return survey;
}

Result<UsageSurvey> survey_only_quotas(const meta::View& view) {
    UsageSurvey survey;
    TRY(survey_quotas(view, &survey));
    return survey;
}

void register_usage_gauges(base::Metrics* metrics, const UsageSurvey* survey) {
    metrics->collect_gauges("hamster_bucket_bytes",
                            "Bytes of all versions and parts, of the 20 largest buckets",
                            {"bucket"}, of_largest(survey, &LargeBucket::bytes));
    metrics->collect_gauges("hamster_bucket_objects", "Current objects of the 20 largest buckets",
                            {"bucket"}, of_largest(survey, &LargeBucket::objects));
    metrics->collect_gauges("hamster_bucket_locked_bytes",
                            "Bytes under a retention or a legal hold, of the 20 largest buckets",
                            {"bucket"}, of_largest(survey, &LargeBucket::locked_bytes));
    metrics->collect_gauges(
        "hamster_bucket_last_write_timestamp_seconds",
        "When a bucket last got an object: the 20 largest, and up to 100 that expect a write",
        {"bucket"}, [survey](base::SeriesSink& out) {
            for (const auto& [name, last_ms] : survey->last_writes_ms) {
                out.add({name}, static_cast<double>(last_ms) / 1000);
            }
        });
    metrics->collect_gauges("hamster_quota_used",
                            "Bytes or objects that count towards each of the 20 fullest quotas",
                            {"of", "name", "resource"}, of_fullest(survey, &QuotaUse::used));
    metrics->collect_gauges("hamster_quota_limit",
                            "Bytes or objects that each of the 20 fullest quotas allows",
                            {"of", "name", "resource"}, of_fullest(survey, &QuotaUse::limit));
    metrics->gauge_fn("hamster_quotas_nearly_full", "Quota limits that are at least 90 % used",
                      [survey] { return static_cast<double>(survey->nearly_full); });
    metrics->gauge_fn("hamster_locked_bytes", "Bytes under a retention or a legal hold",
                      [survey] { return static_cast<double>(survey->locked_bytes); });
    metrics->gauge_fn("hamster_protected_buckets", "Buckets with an undo window",
                      [survey] { return static_cast<double>(survey->undo_windows.buckets); });
    metrics->gauge_fn("hamster_undo_window_bytes",
                      "Bytes of noncurrent versions and unfinished uploads in protected buckets",
                      [survey] { return static_cast<double>(survey->undo_windows.held_bytes); });
    metrics->gauge_fn("hamster_undo_windows_shrinking",
                      "Protected buckets whose undo window is about to shrink or end",
                      [survey] { return static_cast<double>(survey->undo_windows.shrinking); });
    metrics->gauge_fn("hamster_usage_counting",
                      "1 while the data from before an upgrade is being counted",
                      [survey] { return survey->is_counting ? 1 : 0; });
    metrics->collect_gauges("hamster_compression_saved_bytes",
                            "Bytes that compression saves across the store, without parity", {},
                            [survey](base::SeriesSink& out) {
                                const auto saved = survey->saved_bytes;
                                if (saved) out.add({}, static_cast<double>(*saved));
                            });
    s3::ops::quota_refusals(metrics);  // the series exists before the first refusal
}

}  // namespace hamster::admin
