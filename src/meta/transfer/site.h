// Applies the commands that change the role of this site, and that note what it has heard of the
// other one. Private to apply.
#pragma once

#include <optional>

#include "meta/apply/apply_parts.h"
#include "meta/schema/site.h"

namespace hamster::meta {

// site.cc
// ALONE without a row, so also below level 13.
Result<proto::Site> load_site(const Txn& txn);
Answered apply_change_site(Txn& txn, const proto::ChangeSite& command);

// site_news.cc
bool may_change_description(const proto::Command& command);
Result<proto::SiteNews> load_site_news(const Txn& txn);
Answered apply_note_site(Txn& txn, const proto::NoteSite& command);
// Before every command. It reads a row only if that may change settings or identities.
Result<std::optional<proto::Answer>> judge_change_by_role(Txn& txn, const proto::Command& command);

}  // namespace hamster::meta
