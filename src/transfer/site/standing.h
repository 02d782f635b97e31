// How two sites stand, as one of them knows it: its own half as it is now, the other one as last
// heard. Both judge by the same functions. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "meta/view/site.h"
#include "proto/site.pb.h"
#include "transfer/context.h"

namespace hamster::transfer {

struct SiteStanding {
    proto::Site site;
    proto::SiteNews news;
    proto::SiteReport report;
    meta::DateMap dates = {};
};
// It may read a row of each bucket: not for a loop. `now_ms`: cluster time.
Result<SiteStanding> standing_in(const meta::View& view, base::Metrics* metrics,
                                 std::uint64_t now_ms);
// The same of a linearizable view, on the pool.
runtime::Task<Result<SiteStanding>> read_standing(const Context* context);

// The node keeps it up to date, for standing_in().
base::Gauge& unreadable_at_site(base::Metrics* metrics);

// The second site has versions of its own, and no comparison of this link has shown since then that
// clients do not get them.
bool may_be_covered(const meta::View& view, const proto::Link& link);
// Puts `heard` into the report. True: the second site has more versions of its own than before.
bool take_remainder(const proto::SiteRemainder& heard, proto::SiteReport* report);

// Notes the turn of the second site in the report of the first. True: it has gone back, as to a
// snapshot, and all versions must be offered again.
bool take_turn(const proto::SiteAnswer& answer, proto::SiteReport* report);

// After a recovery of either site, all versions must be offered again.
inline std::uint64_t recoveries_of(const proto::SiteReport& report) {
    return report.first().recovery() ^ report.second().recovery();
}
// The counts of owed versions are complete.
bool knows_what_is_owed(const proto::SiteReport& report);
// The second site has the present description, and has followed or counted all of it.
bool has_description_followed(const proto::SiteReport& report);
// Whatever the second site lacks, an operator has chosen so.
bool has_all_arrived(const proto::SiteReport& report);

// Whether this site has the level at which the current version of a key follows.
bool can_follow_current(const meta::View& view);
// Sets NoteSite.lag_ms, if the report proves how far the second site is behind.
void add_lag(const meta::View& view, const proto::SiteReport& report, proto::NoteSite* note);

// An idle site writes only now and then. `report` is serialized.
bool is_worth_noting(const Context& context, const proto::SiteNews& news,
                     const std::string& report);

}  // namespace hamster::transfer
