// A pair of sites, for people. Pure.
#pragma once

#include <string>
#include <vector>

#include "admin/ops/site/consent.h"
#include "admin/ops/site/site_status.h"

namespace hamster::cli {

// These two are one line each.
std::string site_glance_text(const admin::SiteStatus& site);
std::string site_progress_text(const admin::SiteStatus& site);

// The verdict, its reasons, and both sites.
std::string site_status_text(const admin::SiteStatus& site);

// Each line of these ends with a line feed.
std::string bullet_lines(const std::vector<std::string>& sentences);
// The first site has chosen much of this text, so none of it can begin a line.
std::string consent_lines(const admin::ConsentItem& item);

}  // namespace hamster::cli
