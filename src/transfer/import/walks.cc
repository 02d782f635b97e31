#include "transfer/import/walks.h"

#include <fmt/format.h>

#include <utility>

#include "meta/schema/origin.h"

namespace hamster::transfer {

using runtime::Task;

SourceWalk::SourceWalk(ImportRun* run, const proto::ImportBucket& bucket, std::string after)
    : run_(run),
      listing_{.bucket = bucket.name(),
               .after = {.key = std::move(after)},
               .limit = run->context().options.page_size,
               .has_versions = lists_versions(bucket)} {}

Task<const s3client::ListedVersion*> SourceWalk::peek() {
    std::uint32_t failures = 0;
    std::uint32_t strikes = 0;
    while (page_.empty() && has_more_ && !run_->is_over()) {
        co_await run_->throttle().take(0);
        auto page = co_await s3client::list_versions(run_->source(), listing_);
        if (page) {
            failures = strikes = 0;
            run_->note_success();
            for (auto& version : page->versions) page_.push_back(std::move(version));
            has_more_ = page->is_truncated;
            listing_.after = std::move(page->next);
        } else if (page.error().code == "NoSuchBucket") {
            obstacle_ = kSourceBucketIsGone;
            has_more_ = false;
        } else {
            const bool is_hopeless = co_await run_->is_hopeless(page.error(), &strikes);
            if (is_hopeless) {
                obstacle_ = "the source does not list all of it: " + page.error().sentence() +
                            " Copy the rest with an S3 client";
                has_more_ = false;
                break;
            }
            // Also if it is denied: the survey has seen that it was allowed.
            run_->note_failure(page.error());
            co_await run_->back_off(++failures, fmt::format("cannot list {} at the source: {}",
                                                            listing_.bucket, page.error().text()));
        }
    }
    co_return page_.empty() || run_->is_over() ? nullptr : &page_.front();
}

s3client::ListedVersion SourceWalk::pop() {
    s3client::ListedVersion version = std::move(page_.front());
    page_.pop_front();
    return version;
}

Task<KeyChunk> SourceWalk::next_chunk() {
    KeyChunk chunk{.newer = std::exchange(newer_, std::nullopt)};
    for (;;) {
        const s3client::ListedVersion* const next = co_await peek();
        if (next == nullptr) break;
        if (!chunk.versions.empty() && next->key != chunk.versions.back().key) break;
        if (chunk.versions.size() >= listing_.limit) {
            chunk.older = next->id;
            newer_ = chunk.versions.back().id;
            break;
        }
        chunk.versions.push_back(pop());
    }
    co_return chunk;
}

OwnWalk::OwnWalk(ImportRun* run, const base::BucketId& bucket, std::string after)
    : run_(run), bucket_(bucket) {
    query_.after = std::move(after);
    query_.limit = run->context().options.page_size;
}

Task<const ComparedVersion*> OwnWalk::peek() {
    while (page_.empty() && has_more_) {
        const auto view = co_await run_->view();
        if (!view) break;
        const auto page = view->list_versions(bucket_, query_, after_version_);
        if (!page) {
            run_->fail("cannot list the versions here: " + page.error().context);
            break;
        }
        for (const meta::VersionEntry& entry : page->entries) {
            page_.push_back({.listed = {.key = entry.key,
                                        .id = meta::shown_id_of(entry.version),
                                        .is_marker = entry.version.delete_marker(),
                                        .is_latest = entry.is_latest,
                                        .modified_ms = entry.version.modified_ms(),
                                        .etag = entry.version.etag(),
                                        .size = entry.version.size()},
                             .is_written_here = !entry.version.has_origin(),
                             .is_of_lifecycle = entry.version.is_of_lifecycle()});
        }
        has_more_ = page->truncated && !page->entries.empty();
        if (has_more_) {
            query_.after = page->entries.back().key;
            after_version_ = meta::marker_of(page->entries.back());
        }
    }
    co_return page_.empty() || run_->is_over() ? nullptr : &page_.front();
}

ComparedVersion OwnWalk::pop() {
    ComparedVersion version = std::move(page_.front());
    page_.pop_front();
    return version;
}

Result<std::optional<base::BucketId>> own_bucket_id(const meta::View& view,
                                                    const std::string& name) {
    TRY_ASSIGN(const auto bucket, view.bucket(name));
    if (!bucket) return std::nullopt;
    return base::BucketId::from_bytes(bucket->bucket_id());
}

}  // namespace hamster::transfer
