// The baton of a pairing, at the first site. Its links carry the same one, so a clone can never
// send the versions while the original sends the settings.
#pragma once

#include "transfer/site/line.h"

namespace hamster::transfer {

// After each answer, before the next report. `is_doubted`: the answer has refused the baton.
runtime::Task<Result<void>> pass_site_baton(const Context* context, SiteLine* line,
                                            proto::Site site, bool is_doubted);
// For a message with a report. An error if the second site has refused this store.
Result<proto::Baton> shown_site_baton(const Context& context, const proto::Site& site);

}  // namespace hamster::transfer
