// What it means that a lasting key has no last use.
#pragma once

#include <algorithm>
#include <cstdint>

#include "meta/view/view.h"

namespace hamster::meta {

struct UseRecord {
    std::uint64_t since_ms = 0;   // uses are noted without a gap since then; 0: they are not noted
    bool has_other_site = false;  // now or earlier: uses there are not known here
    DateMap dates = {};

    // 0: it has a last use, or nothing is known.
    [[nodiscard]] std::uint64_t unused_since_ms(const proto::Credential& key) const {
        return since_ms == 0 || key.use().last_ms() != 0
                   ? 0
                   : dates.date_of(std::max(since_ms, key.created_ms()));
    }
    [[nodiscard]] bool was_never_used(const proto::Credential& key) const {
        return unused_since_ms(key) != 0 && key.created_ms() > since_ms &&
               !key.use().is_brought() && !has_other_site;
    }
};
Result<UseRecord> use_record(const View& view);

}  // namespace hamster::meta
