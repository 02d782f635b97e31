#include "transfer/import/verdicts.h"

#include <fmt/format.h>

#include <algorithm>

#include "meta/schema/replication.h"
#include "meta/view/imports.h"
#include "meta/view/usage.h"
#include "transfer/import/walks.h"

namespace hamster::transfer {

Result<std::optional<std::string>> from_another_store(const meta::View& view,
                                                      const proto::Import& job,
                                                      const proto::ImportBucket& bucket) {
    const proto::ImportCounts& counts = bucket.counts();
    if (counts.versions() == 0 || counts.new_versions() < counts.versions()) return std::nullopt;
    TRY_ASSIGN(const auto here, view.bucket(bucket.name()));
    if (!here) return std::nullopt;
    const auto id = base::BucketId::from_bytes(here->bucket_id()).value_or(base::BucketId{});
    TRY_ASSIGN(const proto::BucketCounters held, view.counters(id));
    if (held.versions() + held.objects() == 0) return std::nullopt;
    TRY_ASSIGN(const auto imports, meta::imports(view, meta::kKeptImports));
    for (const proto::Import& earlier : imports) {
        if (earlier.is_dry_run() || earlier.ended_ms() < here->created_ms()) continue;
        TRY_ASSIGN(const auto row, meta::import_bucket(view, earlier.number(), bucket.name()));
        if (!row) continue;
        const proto::ImportCounts& had = row->counts();
        if (had.copied() + had.updated() + had.unchanged() == 0) continue;
        if (earlier.url() == job.url()) break;
        return fmt::format(
            "import {} has filled this bucket from {}, and this source has none of those "
            "versions. If it is the same store, use that address. Else empty the bucket here "
            "first, or copy with an S3 client into another bucket",
            earlier.number(), earlier.url());
    }
    return std::nullopt;
}

Result<std::optional<std::string>> beyond_quota(const meta::View& view,
                                                const proto::ImportBucket& bucket) {
    TRY_ASSIGN(const auto id, own_bucket_id(view, bucket.name()));
    if (!id) return std::nullopt;
    TRY_ASSIGN(const proto::BucketCounters held, view.counters(*id));
    TRY_ASSIGN(const proto::Quota quota, meta::quota_of(view, *id));
    const proto::ImportCounts& counts = bucket.counts();
    const meta::Stock used = meta::stock_of(meta::usage_of(held));
    // The least growth: new versions can be markers, and without versioning they replace old ones.
    const std::uint64_t markers = std::min(counts.markers(), counts.new_versions());
    meta::Stock growth{counts.new_bytes(), counts.new_versions() - markers};
    if (held.versioning() != proto::VERSIONING_ENABLED) {
        growth = meta::growth_of(used, {counts.bytes(), counts.versions() - counts.markers()});
    }
    return meta::quota_refusal(meta::QuotaOf::kBucket, quota, used, growth);
}

std::optional<std::string> doubt_of_listing(const std::string& source_kind,
                                            const proto::ImportBucket& bucket,
                                            std::size_t page_size) {
    const bool has_pages = lists_versions(bucket) && bucket.counts().versions() >= page_size;
    if (source_kind != "SeaweedFS" || !has_pages) return std::nullopt;
    return "SeaweedFS can skip keys between the pages of a listing of versions, and the import "
           "cannot notice that. Compare both sides with an S3 client, such as `rclone check`";
}

}  // namespace hamster::transfer
