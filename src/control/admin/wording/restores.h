// Writes the warnings and notes that an operator sees before and after a point-in-time restore of a
// bucket (ops/feed/restore.h). The node does this for the web console. The command line calls these
// functions itself, so that it also works with nodes of older releases. No I/O.
#pragma once

#include "admin/ops/feed/restore.h"

namespace hamster::admin::wording {

// Adds a page to the whole preview, which keeps only the first keys of each outcome.
void add_preview_page(const RestorePreview& page, RestorePreview* whole);
RestoreReport preview_report(const RestorePreview& whole);
RestoreReport outcome_report(const RestoreJob& job);
// Names what is restored: the bucket, or the prefix in it.
Sentence restored_subject(const std::string& bucket, const std::string& prefix);

}  // namespace hamster::admin::wording
