// A first site doubts each bucket in which the second one has itself removed or changed a version,
// until it is compared: docs/formats/sites.md. The loop of the context.
#pragma once

#include <string_view>

#include "proto/site.pb.h"
#include "transfer/context.h"

namespace hamster::transfer {

// The links have not got their doubts for all of them yet. These two are pure.
bool has_new_alterations(const proto::SiteReport& report);
bool may_be_newly_altered(const proto::SiteReport& report, std::string_view bucket_origin);

// For the speaker, which notes the report afterwards. Below the level for it, they stay new.
runtime::Task<Result<void>> doubt_altered_links(const Context* context, proto::SiteReport* report);

// Gives the speaker some seconds for what the second site has done so far. A comparison that begins
// earlier does not clear these doubts.
runtime::Task<Result<void>> wait_for_doubts(const Context* context);

}  // namespace hamster::transfer
