// What people must know before a restore and after it. Used as records.h is. Pure.
#pragma once

#include "admin/ops/feed/restore.h"

namespace hamster::admin::wording {

// Adds a page to the whole preview, which keeps only the first keys of each outcome.
void add_preview_page(const RestorePreview& page, RestorePreview* whole);
RestoreReport preview_report(const RestorePreview& whole);
RestoreReport outcome_report(const RestoreJob& job);
// The bucket, or its prefix.
Sentence restored_subject(const std::string& bucket, const std::string& prefix);

}  // namespace hamster::admin::wording
