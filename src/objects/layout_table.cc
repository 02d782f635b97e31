#include "objects/layout_table.h"

#include <algorithm>

#include "base/assert.h"
#include "base/partitions.h"

namespace hamster::objects {

using runtime::Task;

namespace {

// Partitions read between two chances for other requests of the loop.
constexpr std::uint16_t kPartitionsPerTurn = 512;

}  // namespace

LayoutTable::LayoutTable(std::uint64_t version, erasure::Profile profile,
                         std::vector<std::vector<base::NodeId>> partitions,
                         std::vector<base::NodeId> leaving)
    : version_(version),
      profile_(profile),
      partitions_(std::move(partitions)),
      leaving_(std::move(leaving)) {
    HAMSTER_ASSERT(partitions_.size() == 1 || partitions_.size() == base::partitions(),
                   partitions_.size());
    for (const auto& nodes : partitions_) nodes_.insert(nodes_.end(), nodes.begin(), nodes.end());
    std::ranges::sort(nodes_);
    const auto doubles = std::ranges::unique(nodes_);
    nodes_.erase(doubles.begin(), doubles.end());
}

Task<Result<std::shared_ptr<const LayoutTable>>> LayoutTable::read(runtime::World* world,
                                                                   meta::View view) {
    CO_TRY_ASSIGN(const proto::Layout layout, view.layout());
    const erasure::Profile profile{layout.k(), layout.m()};
    if (!erasure::is_valid(profile)) {
        co_return fail(Code::kCorrupt, "the layout has a profile that cannot be");
    }
    // Before the first SetLayout all partitions are alike.
    const std::uint16_t count = layout.version() == 0 ? 1 : base::partitions();
    std::vector<std::vector<base::NodeId>> partitions;
    for (std::uint16_t first = 0; first < count; first += kPartitionsPerTurn) {
        if (first > 0) co_await world->clock.sleep(runtime::Micros(0));
        const auto end = std::min(count, static_cast<std::uint16_t>(first + kPartitionsPerTurn));
        for (auto& places : view.places_of(first, end)) {
            // One partition whose row cannot be read takes nothing new; the others do.
            const bool is_unreadable =
                !places && places.error().code == Code::kCorrupt && count > 1;
            if (!places && !is_unreadable) co_return std::unexpected(std::move(places).error());
            partitions.push_back(places ? std::move(places->nodes) : std::vector<base::NodeId>{});
        }
    }
    CO_TRY_ASSIGN(auto leaving, leaving_of(view));
    auto table = std::make_shared<LayoutTable>(layout.version(), profile, std::move(partitions),
                                               std::move(leaving));
    CO_TRY_ASSIGN(const proto::Level level, view.level());
    table->level_ = level.level();
    if (layout.version() > 0) {
        CO_TRY(table->forget_strangers(view));
    }
    co_return table;
}

Result<std::vector<base::NodeId>> LayoutTable::leaving_of(const meta::View& view) {
    TRY_ASSIGN(const auto members, view.nodes());
    std::vector<base::NodeId> leaving;
    for (const proto::Node& member : members) {
        const auto id = base::NodeId::from_bytes(member.node_id());
        if (member.leaving() && id) leaving.push_back(*id);
    }
    std::ranges::sort(leaving);
    return leaving;
}

Result<void> LayoutTable::forget_strangers(const meta::View& view) {
    TRY_ASSIGN(const auto members, view.nodes());
    std::erase_if(nodes_, [&members](const base::NodeId& node) {
        return std::ranges::none_of(members, [&node](const proto::Node& member) {
            return member.node_id() == node.view();
        });
    });
    return {};
}

void LayoutCache::put(std::shared_ptr<const LayoutTable> table, runtime::Time now) {
    const std::lock_guard lock(mutex_);
    refreshing_ = false;
    if (!table || (table_ && table->version() < table_->version())) return;
    std::swap(table_, table);  // the old one is destroyed after the lock
    read_at_ = now;
}

// While one request looks whether the table is still the one, others use what there is.
Task<Result<std::shared_ptr<const LayoutTable>>> LayoutSource::current() {
    auto table = cache_.table();
    if (!cache_.wants_refresh(node_->now())) co_return table;
    auto fresh = co_await refresh();
    co_return fresh;
}

Task<Result<std::shared_ptr<const LayoutTable>>> LayoutSource::refresh() {
    auto fresh = co_await read();
    cache_.put(fresh ? *fresh : nullptr, node_->now());
    co_return fresh;
}

Task<Result<std::shared_ptr<const LayoutTable>>> LayoutSource::read() {
    auto viewed = co_await node_->metadata->view();
    CO_TRY_ASSIGN(meta::View view, viewed);
    CO_TRY_ASSIGN(const proto::Layout layout, view.layout());
    auto table = cache_.table();
    CO_TRY_ASSIGN(const auto leaving, LayoutTable::leaving_of(view));
    CO_TRY_ASSIGN(const proto::Level level, view.level());
    const bool is_same = table && table->version() == layout.version() &&
                         table->leaving() == leaving && table->level() == level.level();
    if (is_same) co_return table;
    auto read = co_await LayoutTable::read(node_->control, std::move(view));
    co_return read;
}

}  // namespace hamster::objects
