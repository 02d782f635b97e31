// The two settings that say how much the feed keeps. Whoever shortens it can wipe out their own
// traces. So only the control socket may, and records go at once only if the request agrees.
#pragma once

#include <cstdint>
#include <string>

#include "admin/ops/settings.h"
#include "meta/view/view.h"

namespace hamster::admin {

// As they can be set again.
std::string feed_size_text(const proto::ClusterSettings& settings);
std::string feed_age_text(const proto::ClusterSettings& settings);

// `request` names one of the two. `settings` are those of `view`. About fifty reads at most.
Result<void> change_feed_setting(const meta::View& view, const SettingRequest& request,
                                 std::uint64_t now_ms, proto::ClusterSettings* settings);

}  // namespace hamster::admin
