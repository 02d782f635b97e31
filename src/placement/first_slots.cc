#include "placement/first_slots.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <utility>

#include "base/partitions.h"
#include "placement/domains.h"

namespace hamster::placement {

namespace {

class SlotSpreader {
  public:
    // Slots from `end` on stay as they are.
    SlotSpreader(const Table* previous, const Domains* domains, Profile profile, std::uint32_t end)
        : previous_(previous), domains_(domains), profile_(profile), end_(end) {}

    [[nodiscard]] std::optional<Table> spread(Table table) const {
        for (std::uint16_t partition = 0; partition < base::partitions(); ++partition) {
            if (!spread(&table, partition)) return std::nullopt;
        }
        return table;
    }

  private:
    // Ends: each swap takes a slot from a domain with too many, and gives none too many.
    bool spread(Table* table, std::uint16_t partition) const {
        for (;;) {
            const auto all = domains_->of(table->of(partition));
            const auto used_by = [&](std::uint32_t slot) {
                return Domains::count(std::span(all).first(profile_.width()), all[slot]);
            };
            const auto crowded = cheapest(*table, partition, 0, profile_.width(),
                                          [&](std::uint32_t i) { return used_by(i) > profile_.m; });
            if (!crowded) return true;
            const auto spare = cheapest(*table, partition, profile_.width(), end_,
                                        [&](std::uint32_t i) { return used_by(i) < profile_.m; });
            if (!spare) return false;
            const DiskId disk = table->at(*crowded);
            table->set(*crowded, table->at(*spare));
            table->set(*spare, disk);
        }
    }

    // Each partition begins to look at another slot, so that the slots of a disk stay even.
    [[nodiscard]] std::optional<Place> cheapest(
        const Table& table, std::uint16_t partition, std::uint32_t begin, std::uint32_t end,
        const std::function<bool(std::uint32_t)>& fits) const {
        std::optional<Place> found;
        for (std::uint32_t i = begin; i < end; ++i) {
            const std::uint32_t slot = begin + (partition + i) % (end - begin);
            if (!fits(slot)) continue;
            found = Place{partition, static_cast<std::uint8_t>(slot)};
            if (slot >= previous_->width || previous_->at(*found) != table.at(*found)) break;
        }
        return found;
    }

    const Table* previous_;
    const Domains* domains_;
    Profile profile_;
    std::uint32_t end_;
};

}  // namespace

// The widest first: swaps among its slots change nothing for it.
Table spread_first_slots(Table table, const Table& previous, std::span<const Node> disks,
                         std::vector<Profile> profiles) {
    std::erase_if(profiles,
                  [&table](Profile one) { return one.m == 0 || one.width() >= table.width; });
    std::ranges::sort(profiles, std::greater(),
                      [](Profile one) { return std::pair(one.width(), one.k); });
    const std::array kinds{Domains(disks, &Node::zone), Domains(disks, &Node::host)};
    std::uint32_t end = table.width;
    for (const Profile profile : profiles) {
        for (const Domains& domains : kinds) {
            auto next = SlotSpreader(&previous, &domains, profile, end).spread(table);
            if (!next) continue;
            table = std::move(*next);
            end = profile.width();
            break;
        }
    }
    return table;
}

}  // namespace hamster::placement
