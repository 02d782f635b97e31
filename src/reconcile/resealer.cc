#include "reconcile/resealer.h"

#include <optional>
#include <set>
#include <utility>

#include "base/log.h"
#include "base/partitions.h"

namespace hamster::reconcile {

using runtime::Task;

namespace {
constexpr std::size_t kBodiesAtOnce = 500;  // some milliseconds in which nothing else happens
}

Resealer::Resealer(const ReconcileContext* context, base::Metrics* m)
    : context_(context),
      resealed_(m->counter("hamster_resealed_bodies_total",
                           "Encrypted bodies whose keys this node has sealed under a new master "
                           "key")) {}

Task<Result<void>> Resealer::propose(proto::Command command) {
    auto proposed = co_await context_->metadata->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() == proto::Answer::OK) co_return Result<void>{};
    co_return fail(Code::kConflict, answer.detail());
}

proto::Reseal Resealer::order_for(const meta::View& view, const proto::MasterKey& key,
                                  const std::vector<meta::BlobEntry>& blobs) const {
    proto::Reseal order;
    order.set_master(key.name());
    order.set_version(key.versions().rbegin()->number());
    std::set<std::uint32_t> locked;
    for (const auto& version : key.versions()) {
        if (!context_->node->options.keys->is_open(version)) locked.insert(version.number());
    }
    for (const meta::BlobEntry& entry : blobs) {
        const proto::Seal& seal = entry.blob.seal();
        if (!entry.blob.has_seal() || seal.is_clients() || seal.master() != key.name() ||
            seal.version() == order.version() || locked.contains(seal.version())) {
            continue;
        }
        const auto renewed = context_->node->options.keys->reseal(view, seal);
        if (!renewed) {
            LOG_WARN("objects", "blob {} keeps its old master key: {}", entry.id.hex(),
                     renewed.error().context);
            continue;
        }
        auto& resealed = *order.add_bodies();
        resealed.set_blob_id(std::string(entry.id.view()));
        resealed.set_old_key(seal.key());
        resealed.set_key(renewed->key());
    }
    return order;
}

Task<Result<void>> Resealer::reseal_partition(std::string name, std::uint16_t partition) {
    std::optional<base::BlobId> after;
    while (!context_->is_stopping()) {
        const meta::View view = context_->metadata->here();
        CO_TRY_ASSIGN(const auto blobs, view.blobs_of(partition, after, kBodiesAtOnce));
        CO_TRY_ASSIGN(const auto key, view.master_key(name));
        seen_ += 1 + blobs.size();
        if (seen_ >= kBodiesAtOnce) {  // the loop belongs to others, too
            seen_ = 0;
            (void)co_await context_->pause(kPageGapMs);
        }
        if (blobs.empty() || !key || key->versions().empty()) break;
        after = blobs.back().id;
        proto::Command command;
        *command.mutable_reseal() = order_for(view, *key, blobs);
        const auto count = static_cast<std::uint64_t>(command.reseal().bodies_size());
        if (count == 0) continue;
        auto done = co_await propose(std::move(command));
        CO_TRY(done);
        resealed_.add(count);
    }
    co_return Result<void>{};
}

Task<Result<void>> Resealer::drop_old(std::string name) {
    proto::Command command;
    command.mutable_drop_master_versions()->set_name(std::move(name));
    auto dropped = co_await propose(std::move(command));
    co_return dropped;
}

Task<bool> Resealer::can_advance(proto::MasterKey key) {
    const meta::View view = context_->metadata->here();
    bool can = false;
    for (int i = 0; i + 1 < key.versions_size(); ++i) {
        const auto& version = key.versions(i);
        const auto unlocked =
            co_await context_->node->options.keys->unlock(view, key.name(), version.number());
        can = can || unlocked || version.bodies() == 0;
    }
    co_return can;
}

Task<Result<void>> Resealer::finish(std::string name) {
    auto early = co_await drop_old(name);  // maybe there is nothing to do
    CO_TRY(early);
    const meta::View view = context_->metadata->here();
    CO_TRY_ASSIGN(const auto key, view.master_key(name));
    if (!key || key->versions_size() < 2) co_return Result<void>{};
    auto unlocked = co_await context_->node->options.keys->unlock(view, name);
    CO_TRY(unlocked);
    for (std::uint32_t i = 0; i < base::partitions() && !context_->is_stopping(); ++i) {
        const auto done = co_await reseal_partition(name, static_cast<std::uint16_t>(i));
        if (!done) LOG_WARN("objects", "master keys: {}", done.error().context);
    }
    auto dropped = co_await drop_old(std::move(name));
    co_return dropped;
}

Task<void> Resealer::round() {
    if (context_->node->options.keys == nullptr) co_return;
    const meta::View view = context_->metadata->here();
    const auto is_ours = context_->is_first_up(view);
    const auto keys = view.master_keys();
    if (!is_ours || !*is_ours || !keys) co_return;
    for (const proto::MasterKey& key : *keys) {
        if (key.versions_size() < 2) continue;
        const bool has_work = co_await can_advance(key);
        if (!has_work) continue;
        const auto done = co_await finish(key.name());
        if (!done) LOG_INFO("objects", "master keys: {}", done.error().context);
    }
}

}  // namespace hamster::reconcile
