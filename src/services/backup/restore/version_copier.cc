// Copies the versions of one bucket from the repository into the store. Keys are copied in
// parallel, in the order of the catalog, the snapshot's list of versions. The versions of one key
// are copied one by one, the newest first, and each names the one before it as its neighbour. That
// keeps their order whatever their dates say. A version's "name" is the id that clients see.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "backup/bucket_trees.h"
#include "backup/restore/copy_position.h"
#include "backup/restore/restore_run.h"
#include "backup/restore/safe_tags.h"
#include "backup/restore/saved_version.h"
#include "backup/restore/saved_version_writer.h"
#include "backup/restore/version_repairer.h"
#include "meta/schema/origin.h"
#include "meta/view/named_versions.h"
#include "runtime/sync.h"

namespace hamster::backup {

namespace version_copying {
namespace {

using proto::BackedUpVersion;
using runtime::Task;
using s3::ops::TransferredVersion;

// Where the copy of a chunk has ended, for the next chunk of the same key.
struct ChunkEnd {
    runtime::Event is_reached;
    std::string last_here;  // the name of the oldest version so far that is in the store
};

// The versions of one key within one page of the catalog.
struct Chunk {
    std::vector<BackedUpVersion> versions{};
    std::shared_ptr<ChunkEnd> before{};  // null in the first chunk of a key
    std::shared_ptr<ChunkEnd> end{};
    std::uint64_t number = 0;  // from CopyPosition::begin_key()
};

class BucketCopier {
  public:
    BucketCopier(const RestoreRun* run, RestoredBucket* bucket)
        : run_(run),
          bucket_(bucket),
          writer_(run, bucket),
          repairer_(run, bucket),
          position_(run, bucket),
          chunks_(run->context->options.parallel) {}

    Task<Result<void>> copy_all() {
        std::vector<Task<bool>> tasks;
        tasks.push_back(read_catalog());
        for (std::size_t i = 0; i < run_->context->options.parallel; ++i) tasks.push_back(work());
        co_await runtime::when_all(std::move(tasks));
        co_return outcome_;
    }

  private:
    Task<bool> read_catalog() {
        const auto reader =
            CatalogReader::make(run_->repository, bucket_->catalog, run_->order->scope.prefix);
        std::string last_key;
        std::shared_ptr<ChunkEnd> last_end;
        while (outcome_) {
            auto page = co_await reader->next();
            if (!page && page.error().code == Code::kCorrupt) {
                // Any other restore ends with a comparison, which names this damage.
                if (run_->order->scope.only_lost)
                    run_->differs("The catalog is damaged, and " + page.error().context);
                run_->hold_position();
                run_->job->advance();
                if (outcome_) outcome_ = run_->check_goes_on();
                continue;
            }
            if (!page) outcome_ = std::unexpected(page.error());
            if (!page || page->empty()) break;
            const Result<void> has_read = co_await position_.read_feed();
            if (!has_read) {
                if (outcome_) outcome_ = has_read;
                break;
            }
            for (std::size_t i = 0; i < page->size();) {
                Chunk chunk;
                if ((*page)[i].key() == last_key) chunk.before = last_end;
                last_key = (*page)[i].key();
                chunk.number = position_.begin_key(last_key);
                last_end = chunk.end = std::make_shared<ChunkEnd>();
                for (; i < page->size() && (*page)[i].key() == last_key; ++i) {
                    chunk.versions.push_back(std::move((*page)[i]));
                }
                co_await chunks_.push(std::move(chunk));
            }
        }
        chunks_.close();
        co_return true;
    }

    Task<bool> work() {
        for (;;) {
            std::optional<Chunk> chunk = co_await chunks_.pop();
            if (!chunk) co_return true;
            // Chunks are queued in order, so another worker has taken the earlier one already, and
            // this wait ends.
            if (chunk->before) {
                co_await chunk->before->is_reached.wait();
                chunk->end->last_here = chunk->before->last_here;
            }
            for (std::size_t i = 0; i < chunk->versions.size() && outcome_; ++i) {
                const Result<void> copied = co_await copy(&*chunk, i);
                if (!copied && outcome_) outcome_ = copied;
            }
            if (outcome_) position_.end_key(chunk->number);
            chunk->end->is_reached.set();
        }
    }

    [[nodiscard]] Result<std::optional<proto::Version>> existing_version_of(
        const BackedUpVersion& saved) const {
        return meta::named_version(run_->context->metadata->local_view(), bucket_->id, saved.key(),
                                   meta::name_of(saved.version()));
    }

    // Only null versions can have the same name and be different versions.
    static bool is_same(const std::optional<proto::Version>& here, const BackedUpVersion& saved) {
        return here && here->etag() == saved.version().etag() &&
               here->modified_ms() == saved.version().modified_ms();
    }

    Result<void> name_neighbours(const Chunk& chunk, std::size_t index,
                                 proto::TransferInfo* transfer_info) const {
        if (index + 1 < chunk.versions.size()) {
            const BackedUpVersion& older = chunk.versions[index + 1];
            TRY_ASSIGN(const auto here, existing_version_of(older));
            if (is_same(here, older))
                transfer_info->set_older(std::string(meta::name_of(*here).view()));
        }
        transfer_info->set_newer(chunk.end->last_here);
        if (!transfer_info->newer().empty()) return {};
        // What was written after the snapshot stays current, and so does the marker of an expiry.
        TRY_ASSIGN(const auto top, run_->context->metadata->local_view().newest(
                                       bucket_->id, chunk.versions[index].key()));
        if (!top || top->modified_ms() < transfer_info->modified_ms()) return {};
        const base::VersionId name = meta::name_of(*top);
        const auto is_top = [&](const BackedUpVersion& saved) {
            return meta::name_of(saved.version()) == name && is_same(top, saved);
        };
        if (std::ranges::none_of(chunk.versions, is_top))
            transfer_info->set_newer(std::string(name.view()));
        return {};
    }

    [[nodiscard]] Result<std::string> obstacle_to(const BackedUpVersion& saved,
                                                  const proto::TransferInfo& placed) const {
        if (!placed.newer().empty()) return std::string();
        TRY_ASSIGN(const auto top,
                   run_->context->metadata->local_view().newest(bucket_->id, saved.key()));
        return std::string(top ? why_not_above(*run_, *bucket_, *top, saved.version()) : "");
    }

    Task<Result<void>> copy(Chunk* chunk, std::size_t index) {
        CO_TRY(run_->check_goes_on());
        run_->job->advance();
        BackedUpVersion& saved = chunk->versions[index];
        // `withholds_grants` means that this store has had these versions, and may have revoked
        // their grants since.
        const bool withholds_acl =
            bucket_->withholds_grants && has_grants_to_others(saved.version());
        adopt_owner(saved.mutable_version(), bucket_->saved_owner, bucket_->owner);
        const std::string name(meta::name_of(saved.version()).view());
        // The writer would update the tags and locks of a version that exists, or replace it.
        CO_TRY_ASSIGN(const auto here, existing_version_of(saved));
        if (run_->order->scope.only_lost && !is_same(here, saved)) co_return Result<void>{};
        if (here && is_same(here, saved) && !run_->order->is_dry_run) {
            chunk->end->last_here = name;
            CO_TRY(co_await repairer_.make_readable(&saved, &*here));
            co_return Result<void>{};
        }
        if (here) {
            run_->status->update([](RestoreStatus& now) { ++now.present; });
            co_return Result<void>{};
        }
        if (withholds_acl) saved.mutable_version()->clear_acl();
        CO_TRY_ASSIGN(const SavedTags tags, narrow_saved_tags(*run_, *bucket_, &saved));
        TransferredVersion version = writer_.transferred_version_of(saved);
        CO_TRY(name_neighbours(*chunk, index, &version.transfer_info));
        CO_TRY_ASSIGN(std::string why, obstacle_to(saved, version.transfer_info));
        if (why.empty() && tags == SavedTags::kUnsafe) why = kHasUnsafeTags;
        if (why.empty() && position_.was_deleted(saved)) {
            why = "was deleted here after the restore began, and stays deleted";
        }
        if (why.empty()) {
            CO_TRY_ASSIGN(why, co_await writer_.store(&saved, &version));
            // A later attempt must not resume past this key.
            if (!why.empty()) run_->hold_position();
        }
        if (!why.empty()) {
            bucket_->has_named_failures = true;
            run_->differs(fmt::format("{} {}", label_of_saved(bucket_->name, saved), why));
            co_return Result<void>{};
        }
        chunk->end->last_here = name;
        run_->status->update([&saved](RestoreStatus& now) {
            now.error.clear();
            ++now.restored;
            now.restored_bytes += saved.version().size();
        });
        co_return Result<void>{};
    }

    const RestoreRun* run_;
    RestoredBucket* bucket_;
    SavedVersionWriter writer_;
    VersionRepairer repairer_;
    CopyPosition position_;
    runtime::Queue<Chunk> chunks_;
    Result<void> outcome_;  // after the first error, the workers only drain the queue
};

}  // namespace
}  // namespace version_copying

std::string_view why_not_above(const RestoreRun& run, const RestoredBucket& bucket,
                               const proto::Version& top, const proto::Version& saved) {
    if (top.delete_marker() || gives_the_same(top, saved)) return {};
    if (top.restored_ms() > run.order->began_ms) return {};  // An earlier attempt has put it there.
    // A bucket that was filled from an older snapshot may catch up with a newer one. But a store
    // that has had this snapshot's versions has removed them on purpose. A version has an origin if
    // it was restored, imported or replicated.
    const bool catches_up = !bucket.withholds_grants && top.has_origin() &&
                            bucket.id.view() != bucket.saved.bucket_id() &&
                            (run.order->scope.bucket.empty() || !saved.delete_marker());
    if (catches_up) return {};
    return saved.delete_marker()
               ? "is a delete marker, and is left out: it would hide the object that is here"
               : "is left out: it would hide the object that is here. Get it with -key or -into";
}

runtime::Task<Result<void>> restore_versions(const RestoreRun* run, RestoredBucket* bucket) {
    run->is_doing("copying " + bucket->name);
    version_copying::BucketCopier copier(run, bucket);
    auto copied = co_await copier.copy_all();
    co_return copied;
}

}  // namespace hamster::backup
