// What the verbs of `import` say to people. Names and texts of the source are made harmless. Pure.
#pragma once

#include <string>

#include "admin/ops/transfer/import_iam.h"
#include "admin/ops/transfer/imports.h"

namespace hamster::cli {

// One line, without a line feed.
std::string import_progress_text(const admin::ImportJob& job);

// Each of these ends with a line feed.
std::string import_summary_text(const admin::ImportJob& job);
std::string import_room_text(const admin::ImportRoom& room);
std::string import_verdict_text(const admin::ImportJob& job);
std::string import_bucket_text(const admin::ImportJob& job, const admin::ImportedBucket& bucket);
std::string import_finding_line(const admin::ImportFinding& finding);
std::string import_list_line(const admin::ImportJob& job);
std::string iam_import_text(const admin::IamImport& outcome, bool is_dry_run);

}  // namespace hamster::cli
