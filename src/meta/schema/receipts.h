// A bucket counts what it takes from each link. A link that has heard a higher count knows that the
// bucket has gone back: docs/formats/replicas.md. Pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "proto/records.pb.h"

namespace hamster::meta {

// Marks begin with 1. Few, because the counts lie in a row that each write changes.
inline constexpr std::uint32_t kMaxLinkMark = 1023;

inline std::uint64_t receipts_of(const google::protobuf::RepeatedPtrField<proto::Receipts>& all,
                                 std::uint32_t mark) {
    const auto found = std::ranges::find(all, mark, &proto::Receipts::mark);
    return found == all.end() ? 0 : found->count();
}

}  // namespace hamster::meta
