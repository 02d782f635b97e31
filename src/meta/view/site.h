// Queries about what this cluster is to another one. Each reads one row. Any thread.
#pragma once

#include "meta/schema/site.h"
#include "meta/view/view.h"

namespace hamster::meta {

// ALONE without a row.
Result<proto::Site> site_of(const View& view);
Result<proto::SiteNews> site_news_of(const View& view);

}  // namespace hamster::meta
