// Writes the progress lines, the verdict and the final report of an import from another S3 store
// (imports.h). The node does this for the web console. The command line calls these functions
// itself with the data that the node has sent, so that it also works with a node of an older
// release. No I/O.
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

// The functions from here on escape the names and texts that come from the source store. This one
// returns no line feed.
std::string import_progress_text(const ImportJob& job);
// Each of these texts ends with a line feed.
std::string import_summary_text(const ImportJob& job);
std::string import_room_text(const ImportRoom& room);
std::string import_verdict_text(const ImportJob& job, const std::optional<ImportRoom>& room);
// A finding is one entry of the report, such as a missing version.
std::string import_finding_line(const ImportFinding& finding);
std::string import_list_line(const ImportJob& job);
std::string iam_import_text(const IamImport& outcome, bool is_dry_run);

// Produces the whole report in pieces. A piece holds one page, so that memory use does not grow
// with the report.
struct ImportReport {
    ImportJob job{};
    bool as_json = false;
    std::function<Result<ImportBucketPage>(const std::string& after)> buckets{};
    std::function<Result<ImportFindingPage>(std::uint64_t after)> findings{};

    // `after` is the `next` of the previous piece, or empty for the first piece.
    [[nodiscard]] Result<ImportReportPiece> piece(std::string_view after) const;
};

}  // namespace hamster::admin
