#include "cluster/layout/durability.h"

#include <algorithm>
#include <array>
#include <bit>
#include <bitset>
#include <optional>
#include <string_view>
#include <utility>

#include "base/assert.h"
#include "base/partitions.h"
#include "meta/schema/limits.h"

namespace hamster::cluster {

namespace {

using SlotBits = std::uint64_t;  // bit i: slot i

// Nodes, hosts, zones.
constexpr std::size_t kDomainKinds = 3;

// A member, and the numbers of its node, its host and its zone.
struct Domains {
    std::array<std::size_t, kDomainKinds> numbers{};
    bool is_up = false;
    std::bitset<base::kPartitions> lacks;  // partitions in which it may lack any shard
};
using DomainsByNode = std::map<base::NodeId, Domains>;

// A host or zone has the number of its first member.
DomainsByNode domains_of(const std::vector<ShardHolder>& members) {
    DomainsByNode all;
    std::map<std::string_view, std::size_t> hosts;
    std::map<std::string_view, std::size_t> zones;
    for (std::size_t i = 0; i < members.size(); ++i) {
        const ShardHolder& member = members[i];
        Domains& domains = all[member.id];
        domains.numbers = {i, member.host.empty() ? i : hosts.emplace(member.host, i).first->second,
                           zones.emplace(member.zone, i).first->second};
        domains.is_up = member.is_up;
        for (const std::uint32_t partition : member.gaps.partitions()) {
            if (partition < base::kPartitions) domains.lacks.set(partition);
        }
    }
    return all;
}

SlotBits first_slots(std::uint64_t count) {
    return (SlotBits{1} << std::min<std::uint64_t>(count, meta::kMaxSlots)) - 1;
}

// Which slots of one partition are there, and which of them go with each node, host and zone.
class Exposure {
  public:
    explicit Exposure(const DomainsByNode* members) : members_(members) {}

    void begin(std::uint16_t partition) {
        partition_ = partition;
        known_ = away_ = unsure_ = 0;
        for (auto& shares : shares_) shares.clear();
    }
    // The shards of the slot are on this node, or on another one that is added for the same slot.
    void add(std::size_t slot, const base::NodeId& node) {
        const SlotBits bit = SlotBits{1} << slot;
        unsure_ |= known_ & bit;
        known_ |= bit;
        const auto found = members_->find(node);
        if (found == members_->end()) {
            away_ |= bit;
            return;
        }
        const Domains& domains = found->second;
        const bool lacks = domains.lacks[partition_];
        if (!domains.is_up || lacks) away_ |= bit;
        if (domains.is_up && lacks) unsure_ |= bit;
        for (std::size_t kind = 0; kind < kDomainKinds; ++kind) {
            share_of(kind, domains.numbers[kind]).slots |= bit;
        }
    }

    [[nodiscard]] SlotBits there() const { return known_ & ~away_; }
    // Slots that are counted at their worst.
    [[nodiscard]] SlotBits unsure() const { return unsure_; }

    // So many domains of this kind may fail, whichever they are, and `k` of `slots` are left.
    [[nodiscard]] std::uint32_t survives(std::size_t kind, SlotBits slots, std::uint32_t k) const {
        static_assert(kMostFailures == 2);
        const std::vector<Share>& shares = shares_[kind];
        std::uint32_t failures = kMostFailures;
        for (std::size_t first = 0; first < shares.size(); ++first) {
            const SlotBits left = slots & ~shares[first].slots;
            if (std::cmp_less(std::popcount(left), k)) return 0;
            for (std::size_t second = 0; second < first && failures > 1; ++second) {
                if (std::cmp_less(std::popcount(left & ~shares[second].slots), k)) failures = 1;
            }
        }
        return failures;
    }

  private:
    struct Share {
        std::size_t domain = 0;
        SlotBits slots = 0;
    };
    Share& share_of(std::size_t kind, std::size_t domain) {
        for (Share& share : shares_[kind]) {
            if (share.domain == domain) return share;
        }
        return shares_[kind].emplace_back(domain, 0);
    }

    const DomainsByNode* members_;
    std::uint16_t partition_ = 0;
    SlotBits known_ = 0;
    SlotBits away_ = 0;
    SlotBits unsure_ = 0;
    std::array<std::vector<Share>, kDomainKinds> shares_;
};

// Adds up the partitions.
class DurabilitySum {
  public:
    explicit DurabilitySum(const DurabilityFacts* facts)
        : facts_(facts),
          members_(domains_of(facts->members)),
          placed_(&members_),
          held_(&members_),
          domains_{sum_.mutable_nodes(), sum_.mutable_hosts(), sum_.mutable_zones()} {
        sum_.mutable_unreadable();
        for (proto::Durability::Domain* const domain : domains_) {
            for (std::uint32_t i = 0; i <= kMostFailures; ++i) domain->add_survives();
            domain->set_planned(kMostFailures);
        }
    }

    void begin(std::uint16_t partition) {
        partition_ = partition;
        const meta::PartitionPlaces& places = (*facts_->places)[partition];
        placed_.begin(partition);
        for (std::size_t i = 0; i < places.nodes.size(); ++i) placed_.add(i, places.nodes[i]);
        const SlotBits slots = first_slots(facts_->profile.width());
        for (std::size_t kind = 0; kind < kDomainKinds; ++kind) {
            const std::uint32_t planned = placed_.survives(kind, slots, facts_->profile.k);
            domains_[kind]->set_planned(std::min(domains_[kind]->planned(), planned));
        }
        for (const auto& source : places.sources) placed_.add(source.slot.value, source.node);
    }

    // Blobs of this partition that lack the shards of `lost`, besides those never written.
    void add(const meta::BlobCount& count, SlotBits lost) {
        const meta::BlobKind& blob = count.kind;
        if (blob.holder) {
            held_.begin(partition_);
            held_.add(0, blob.holder->is_zero() ? facts_->founder : *blob.holder);
        }
        const Exposure& exposure = blob.holder ? held_ : placed_;
        const SlotBits written = first_slots(std::uint64_t{blob.k} + blob.m) & ~blob.missing;
        if ((written & ~lost & exposure.unsure()) != 0) sum_.set_is_worst_case(true);
        const SlotBits slots = written & ~lost & exposure.there();
        if (blob.k == 0 || std::cmp_less(std::popcount(slots), blob.k)) {
            add_to(sum_.mutable_unreadable(), count);
            return;
        }
        for (std::size_t kind = 0; kind < kDomainKinds; ++kind) {
            const std::uint32_t failures = exposure.survives(kind, slots, blob.k);
            add_to(domains_[kind]->mutable_survives(static_cast<int>(failures)), count);
        }
    }

    [[nodiscard]] const proto::Durability& sum() const { return sum_; }

  private:
    static void add_to(proto::Durability::Amount* amount, const meta::BlobCount& count) {
        amount->set_blobs(amount->blobs() + count.blobs);
        amount->set_bytes(amount->bytes() + count.bytes);
    }

    const DurabilityFacts* facts_;
    const DomainsByNode members_;
    std::uint16_t partition_ = 0;
    Exposure placed_;
    Exposure held_;  // of blobs that are not placed
    proto::Durability sum_;
    const std::array<proto::Durability::Domain*, kDomainKinds> domains_;
};

// A node also names shards that it was asked for and need not have, such as those that have not
// moved to it yet. These do not count.
Result<void> add_gap(const meta::View& view, const base::NodeId& node,
                     const proto::ShardGaps::Shard& gap, DurabilityFacts* facts) {
    const auto id = base::BlobId::from_bytes(gap.blob_id());
    if (!id || gap.slot() >= meta::kMaxSlots) return {};
    const auto blob = view.blob(*id);
    if (!blob) return std::unexpected(blob.error());
    const std::optional<proto::Blob>& row = *blob;
    if (!row) return {};
    const std::optional<meta::BlobCount> count = meta::count_of(*row);
    if (!count) return {};
    const std::vector<base::NodeId> places =
        meta::places_of(*row, (*facts->places)[base::partition_of(*id)],
                        base::Slot{static_cast<std::uint8_t>(gap.slot())}, facts->founder);
    const bool is_beyond_repair = gap.kind() == proto::ShardGaps::Shard::BEYOND_REPAIR;
    const bool is_its = std::ranges::find(places, node) != places.end();
    const bool is_on_its_way = gap.kind() == proto::ShardGaps::Shard::ABSENT && places.size() > 1;
    if (!is_beyond_repair && (!is_its || is_on_its_way)) return {};
    DamagedBlob& damaged = facts->damaged[*id];
    damaged.count = *count;
    damaged.slots |= SlotBits{1} << gap.slot();
    damaged.is_beyond_repair |= is_beyond_repair;
    return {};
}

}  // namespace

Result<void> add_rows(const meta::View& view, DurabilityFacts* facts) {
    TRY_ASSIGN(const proto::Layout layout, view.layout());
    facts->profile = erasure::Profile{layout.k(), layout.m()};
    TRY_ASSIGN(const auto trust, view.trust());
    if (trust) facts->founder = base::NodeId::from_bytes(trust->founder()).value_or(base::NodeId{});
    if (!facts->places) {
        std::vector<meta::PartitionPlaces> all;
        all.reserve(base::partitions());
        for (auto& read : view.places_of(0, base::partitions())) {
            TRY_ASSIGN(meta::PartitionPlaces places, std::move(read));
            all.push_back(std::move(places));
        }
        facts->places = std::make_shared<const std::vector<meta::PartitionPlaces>>(std::move(all));
    }
    for (const ShardHolder& member : facts->members) {
        for (const auto& gap : member.gaps.shards()) {
            TRY(add_gap(view, member.id, gap, facts));
        }
    }
    return {};
}

proto::Durability durability_of(const DurabilityFacts& facts) {
    HAMSTER_ASSERT(facts.places && facts.places->size() == facts.counts.size());
    std::multimap<std::size_t, const DamagedBlob*> damaged;  // by partition
    for (const auto& [id, blob] : facts.damaged) damaged.emplace(base::partition_of(id), &blob);
    DurabilitySum sum(&facts);
    std::vector<meta::BlobCount> sound;
    for (std::size_t partition = 0; partition < facts.counts.size(); ++partition) {
        sum.begin(static_cast<std::uint16_t>(partition));
        sound = facts.counts[partition];
        for (auto [at, end] = damaged.equal_range(partition); at != end; ++at) {
            const DamagedBlob& blob = *at->second;
            meta::subtract_count(blob.count, &sound);
            sum.add(blob.count, blob.is_beyond_repair ? ~SlotBits{0} : blob.slots);
        }
        for (const meta::BlobCount& count : sound) sum.add(count, 0);
    }
    return sum.sum();
}

proto::Durability::Amount newly_unreadable(DurabilityFacts facts,
                                           const std::set<base::NodeId>& gone) {
    // A node that may lack any shard of a partition may also have the one that a read needs.
    for (ShardHolder& member : facts.members) {
        if (gone.contains(member.id)) member.gaps.clear_partitions();
    }
    const proto::Durability::Amount before = durability_of(facts).unreadable();
    for (ShardHolder& member : facts.members) member.is_up &= !gone.contains(member.id);
    proto::Durability::Amount more = durability_of(facts).unreadable();
    more.set_blobs(more.blobs() - before.blobs());
    more.set_bytes(more.bytes() - before.bytes());
    return more;
}

}  // namespace hamster::cluster
