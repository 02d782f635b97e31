// What an admin operation asks or tells the other site, beside the job. Each waits some seconds at
// most. Any node, on the loop of the context.
#pragma once

#include "transfer/site/standing.h"

namespace hamster::transfer {

inline constexpr auto kSiteAnswersWithin = std::chrono::seconds(5);

// `here`, with what the other site says after this call has begun. If it says nothing, `news` has
// an error, which is not stored.
runtime::Task<Result<SiteStanding>> hear_afresh(const Context* context, SiteStanding here);

// At a first site. As SiteLine::exchange().
runtime::Task<Result<proto::SiteAnswer>> ask_second_site(const Context* context,
                                                         proto::Remote remote, std::string peer,
                                                         proto::SiteMessage message = {});
// `before` and `remote`: of the pairing that a first site has just ended.
runtime::Task<Result<void>> say_farewell(const Context* context, SiteStanding before,
                                         proto::Remote remote);

}  // namespace hamster::transfer
