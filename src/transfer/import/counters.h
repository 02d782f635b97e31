// The counters of an import. A new one is a field of proto::ImportCounts and a row here. Sums,
// JSON, the report, the console and "Complete" follow from the row. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "proto/transfer.pb.h"

namespace hamster::transfer {

struct ImportCounter {
    enum class Weight : std::uint8_t { kPlain, kWarning, kFault };  // a fault: it is not complete

    std::string_view name;        // in the schema and in JSON
    std::string_view label = {};  // of its line; empty: it is part of a main figure
    std::optional<proto::Finding::Kind> finding = {};  // it counts those that name a version
    Weight weight = Weight::kPlain;

    [[nodiscard]] std::uint64_t in(const proto::ImportCounts& counts) const;
    void add(std::uint64_t more, proto::ImportCounts* counts) const;
};
// In the order of the schema.
std::span<const ImportCounter> import_counters();

void add_counts(const proto::ImportCounts& more, proto::ImportCounts* sum);
bool has_faults(const proto::ImportCounts& counts);

}  // namespace hamster::transfer
