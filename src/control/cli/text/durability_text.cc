#include "cli/text/durability_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/units.h"

namespace hamster::cli {

namespace {

constexpr std::size_t kSurvivalColumns = 3;
using SurvivalRow = std::array<std::string, kSurvivalColumns + 2>;

std::string amount_text(const admin::StoredAmount& amount) {
    if (amount.objects == 0) return "-";
    return base::bytes_text(amount.bytes) + " in " + base::count_text(amount.objects, "object");
}

SurvivalRow survival_row(std::string name, admin::DomainDurability domain) {
    for (std::size_t i = kSurvivalColumns; i < domain.survives.size(); ++i) {
        domain.survives[kSurvivalColumns - 1].objects += domain.survives[i].objects;
        domain.survives[kSurvivalColumns - 1].bytes += domain.survives[i].bytes;
    }
    domain.survives.resize(kSurvivalColumns);
    return {std::move(name), amount_text(domain.survives[0]), amount_text(domain.survives[1]),
            amount_text(domain.survives[2]), std::to_string(domain.planned)};
}

std::string disks_label(const admin::LeaderView& cluster) {
    const bool is_assumed = cluster.layout && !cluster.layout->unchecked_disks.empty();
    return is_assumed ? "disks (not checked)" : "disks";
}

std::string survival_table(const admin::DurabilityCounts& counts, const std::string& disks,
                           bool is_alone, bool has_zones) {
    std::vector<SurvivalRow> rows{
        {"SURVIVES THE LOSS OF", "NO MORE", "1 MORE", "2 OR MORE", "PLANNED"},
        survival_row("nodes", counts.nodes),
        survival_row("hosts", counts.hosts)};
    if (has_zones) rows.push_back(survival_row("zones", counts.zones));
    if (is_alone) rows.resize(1);
    if (counts.disks) rows.insert(rows.begin() + 1, survival_row(disks, *counts.disks));
    std::array<std::size_t, kSurvivalColumns + 1> widths{};
    for (const SurvivalRow& row : rows) {
        for (std::size_t i = 0; i < widths.size(); ++i) {
            widths[i] = std::max(widths[i], row[i].size());
        }
    }
    std::string out;
    for (const SurvivalRow& row : rows) {
        for (std::size_t i = 0; i < widths.size(); ++i) {
            out += fmt::format("{:<{}}  ", row[i], widths[i]);
        }
        out += row.back() + "\n";
    }
    return out;
}

// All that a leader without counts can say: how many failures the layout (the table that assigns
// shards to disks) tolerates with its erasure coding profile.
std::string tolerance_text(const admin::LeaderView& cluster, bool has_zones) {
    if (!cluster.layout || !cluster.layout->tolerates) return {};
    const admin::Tolerance& tolerates = *cluster.layout->tolerates;
    return fmt::format(
        "Objects of the present profile survive the loss of so many more: {}nodes {}, hosts {}{}\n",
        tolerates.disks ? fmt::format("{} {}, ", disks_label(cluster), *tolerates.disks) : "",
        tolerates.nodes, tolerates.hosts,
        has_zones ? fmt::format(", zones {}", tolerates.zones) : "");
}

}  // namespace

std::string durability_text(const admin::LeaderView& cluster) {
    const bool is_alone = cluster.members.size() == 1;
    const bool has_one_disk = is_alone && !cluster.members[0].has_several_disks();
    const bool has_zones =
        std::ranges::any_of(cluster.members, [](const auto& one) { return !one.zone.empty(); });
    const admin::DurabilityStatus status = cluster.durability.value_or(admin::DurabilityStatus{});
    if (!status.counts) {
        if (has_one_disk) return {};
        return tolerance_text(cluster, has_zones) +
               (status.unknown ? fmt::format("What survives is not known: {}\n", *status.unknown)
                               : "");
    }
    const admin::DurabilityCounts& counts = *status.counts;
    std::string out =
        has_one_disk ? "" : survival_table(counts, disks_label(cluster), is_alone, has_zones);
    if (counts.unreadable.objects > 0) {
        out += fmt::format("Cannot be read now: {}{}\n", counts.worst_case ? "up to " : "",
                           amount_text(counts.unreadable));
    }
    if (out.contains("object")) {
        out += "Each version and each part of a multipart upload counts as an object here\n";
    }
    if (counts.worst_case && !has_one_disk) {
        out +=
            "This is the worst case: shards that are moving or being repaired may be there "
            "already\n";
    }
    return out;
}

}  // namespace hamster::cli
