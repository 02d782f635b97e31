// A message whose bulk is handed on instead of copied. Its bytes are those of the head, then those
// of the body; who receives it may find all of them in the head.
#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "base/result.h"

namespace hamster::base {

struct Parcel {
    std::string head{};
    Buffer body{};

    [[nodiscard]] std::size_t size() const { return head.size() + body.size(); }
};

// In one piece, for a way that takes no parcels.
inline std::string joined(Parcel parcel) {
    parcel.head.append(as_text(parcel.body.bytes()));
    return std::move(parcel.head);
}

// The other way round.
inline Result<Parcel> as_parcel(Result<std::string> whole) {
    if (!whole) return std::unexpected(std::move(whole).error());
    return Parcel{.head = std::move(*whole)};
}

}  // namespace hamster::base
