#include "meta/replica/blob_census.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/partitions.h"
#include "meta/view/blob_walk.h"

namespace hamster::meta {

namespace {

// Counted from one snapshot, which keeps old files of the store alive for so long.
constexpr std::size_t kCensusPartitions = 64;
constexpr std::size_t kCensusPageRows = 2048;  // a millisecond or two of the pool

struct CensusPage {
    std::vector<std::pair<std::uint16_t, BlobCount>> found;  // with their partitions
    std::optional<BlobId> last;                              // nullopt: there are no others
};

Result<CensusPage> read_census_page(const View& view, std::uint16_t first, std::uint16_t end,
                                    std::optional<BlobId> after) {
    TRY_ASSIGN(const auto entries, blobs_between(view, first, end, after, kCensusPageRows));
    CensusPage page;
    page.found.reserve(entries.size());
    for (const auto& [id, blob] : entries) {
        if (const auto one = count_of(blob)) page.found.emplace_back(base::partition_of(id), *one);
    }
    if (entries.size() == kCensusPageRows) page.last = entries.back().id;
    return page;
}

std::optional<BlobCount> count_of_row(const std::optional<std::string>& value) {
    proto::Blob blob;
    return value && blob.ParseFromString(*value) ? count_of(blob) : std::nullopt;
}

}  // namespace

std::optional<BlobCount> count_of(const proto::Blob& blob) {
    if (is_accepted_as_lost(blob)) return std::nullopt;
    BlobCount count{{blob.k(), blob.m(), blob.missing()}, 1, body_length(blob)};
    if (!blob.placed()) count.kind.holder = NodeId::from_bytes(blob.holder()).value_or(NodeId{});
    return count;
}

void add_count(const BlobCount& count, std::vector<BlobCount>* partition) {
    const auto at = std::ranges::lower_bound(*partition, count.kind, {}, &BlobCount::kind);
    if (at == partition->end() || at->kind != count.kind) {
        partition->insert(at, count);
        return;
    }
    at->blobs += count.blobs;
    at->bytes += count.bytes;
    if (at->blobs == 0 && at->bytes == 0) partition->erase(at);
}

void subtract_count(const BlobCount& count, std::vector<BlobCount>* partition) {
    add_count({count.kind, 0 - count.blobs, 0 - count.bytes}, partition);
}

BlobCensus::BlobCensus() : counts_(base::partitions()) {}

void BlobCensus::note_change(std::string_view row, const std::optional<std::string>& before,
                             const std::optional<std::string>& after) {
    const std::optional<BlobId> id = blob_of_row(row);
    if (!id) return;
    const std::uint16_t partition = base::partition_of(*id);
    if (partition >= followed_) return;
    if (const auto count = count_of_row(after)) add_count(*count, &counts_[partition]);
    if (const auto count = count_of_row(before)) subtract_count(*count, &counts_[partition]);
}

void BlobCensus::reset() {
    counts_.assign(counts_.size(), {});
    counted_ = 0;
    followed_ = 0;
    ++resets_;
}

runtime::Task<Result<void>> BlobCensus::count_more(runtime::BlockingPool* pool, View now,
                                                   std::function<bool()> go_on) {
    HAMSTER_ASSERT(!is_complete() && followed_ == counted_, followed_, counted_);
    followed_ = std::min(counted_ + kCensusPartitions, counts_.size());
    const auto first = static_cast<std::uint16_t>(counted_);
    const auto end = static_cast<std::uint16_t>(followed_);
    const std::uint64_t resets = resets_;
    std::optional<BlobId> after;
    do {
        auto work = [now, first, end, after] { return read_census_page(now, first, end, after); };
        const Result<CensusPage> page =
            co_await runtime::run_blocking(pool, std::move(work), runtime::WorkKind::kBackground);
        if (resets != resets_) co_return Result<void>{};
        if (!page || !go_on()) {
            reset();
            co_return page ? Result<void>{} : std::unexpected(page.error());
        }
        for (const auto& [partition, count] : page->found) add_count(count, &counts_[partition]);
        after = page->last;
    } while (after);
    counted_ = end;
    co_return Result<void>{};
}

}  // namespace hamster::meta
