// What is said to people about an import. The console asks the node for it. The CLI calls it with
// the facts that the node has sent, so it also works with a node of an older release. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/ops/transfer/imports.h"

namespace hamster::admin {

ReportVerdict import_verdict(const ImportJob& job, const std::optional<ImportRoom>& room);
std::vector<ImportLabel> import_labels();

// From here on, names and texts of the source are made harmless. This one has no line feed.
std::string import_progress_text(const ImportJob& job);
// Each of these ends with one.
std::string import_summary_text(const ImportJob& job);
std::string import_room_text(const ImportRoom& room);
std::string import_verdict_text(const ImportJob& job, const std::optional<ImportRoom>& room);
std::string import_finding_line(const ImportFinding& finding);
std::string import_list_line(const ImportJob& job);
std::string iam_import_text(const IamImport& outcome, bool is_dry_run);

// The whole report. A piece holds one page, so that memory does not grow with it.
struct ImportReport {
    ImportJob job{};
    bool as_json = false;
    std::function<Result<ImportBucketPage>(const std::string& after)> buckets{};
    std::function<Result<ImportFindingPage>(std::uint64_t after)> findings{};

    // `after`: the `next` of the piece before; empty: the first one.
    [[nodiscard]] Result<ImportReportPiece> piece(std::string_view after) const;
};

}  // namespace hamster::admin
