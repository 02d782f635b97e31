// Shows and changes the two cluster settings that limit the retention of the change feed: feed-size
// and feed-age (ops/settings.h). The feed is the audit log, so whoever shortens it can erase their
// own traces. Therefore only the control socket may lower a limit, and a change that drops records
// at once needs `agreed` in the request.
#pragma once

#include <cstdint>
#include <string>

#include "admin/ops/settings.h"
#include "meta/view/view.h"

namespace hamster::admin {

// Return the limits in a form that can be set again.
std::string feed_size_text(const proto::ClusterSettings& settings);
std::string feed_age_text(const proto::ClusterSettings& settings);

// `request` must name one of the two settings, and `settings` must be those of `view`. It does
// about fifty reads at most.
Result<void> change_feed_setting(const meta::View& view, const SettingRequest& request,
                                 std::uint64_t now_ms, proto::ClusterSettings* settings);

}  // namespace hamster::admin
