#include "meta/view/key_uses.h"

#include "meta/view/batons.h"
#include "meta/view/site.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<UseRecord> use_record(const View& view) {
    const std::string row = system_row("key-uses");
    TRY_ASSIGN(const auto since, view.rows().get(row));
    if (!since) return UseRecord{};
    if (since->size() != sizeof(std::uint64_t)) return corrupt_view_row(row);
    // Older metadata has forgotten uses, and what was moved may be an old backup.
    TRY_ASSIGN(const proto::Baton move, baton_named(view, kBatonOfMove));
    std::uint64_t since_ms = std::max(base::get_be64(since->data()), move.noted_ms());
    TRY_ASSIGN(const proto::Recoveries recoveries, view.recoveries());
    for (const proto::Recovery& one : recoveries.all()) since_ms = std::max(since_ms, one.at_ms());
    TRY_ASSIGN(const proto::Site site, site_of(view));
    return UseRecord{since_ms, site.revision() != 0};
}

}  // namespace hamster::meta
