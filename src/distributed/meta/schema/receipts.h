// Lets the sender of replication detect that the destination bucket was rolled back. The bucket
// counts the replicated writes that it accepts from each link ("receipts"), and returns the count
// in its responses. A sender that has seen a higher count before knows that writes were lost. Pure.
// Protocol: docs/formats/replicas.md.
#pragma once

#include <algorithm>
#include <cstdint>

#include "proto/records.pb.h"

namespace hamster::meta {

// A link is identified by a mark, from 1 to this. The range is small because the counts lie in a
// row that each write changes.
inline constexpr std::uint32_t kMaxLinkMark = 1023;

inline std::uint64_t receipts_of(const google::protobuf::RepeatedPtrField<proto::Receipts>& all,
                                 std::uint32_t mark) {
    const auto found = std::ranges::find(all, mark, &proto::Receipts::mark);
    return found == all.end() ? 0 : found->count();
}

}  // namespace hamster::meta
