#include "importer/tally.h"

#include <utility>

#include "base/encoding.h"
#include "meta/schema/limits.h"
#include "meta/schema/origin.h"
#include "meta/schema/replication.h"

namespace hamster::importer {

void ImportTally::find(proto::Finding::Kind kind, const s3client::ListedVersion& of,
                       std::string_view text, std::string_view difference) {
    for (const ImportCounter& counter : import_counters()) {
        if (counter.finding == kind) counter.add(1, &counts);
    }
    proto::Finding finding;
    finding.set_kind(kind);
    finding.set_difference(std::string(difference));
    if (!difference.empty()) ++differences[finding.difference()];
    finding.set_key(of.key.substr(0, 2 * meta::kMaxKeyBytes));
    finding.set_version(of.id.empty() ? "null" : of.id.substr(0, meta::kMaxOriginVersionBytes));
    finding.set_text(base::as_valid_utf8(text.substr(0, meta::kMaxFailureBytes)));
    name(std::move(finding));
}

void ImportTally::find_of_bucket(proto::Finding finding) {
    if (finding.kind() == proto::Finding::NOT_KEPT) counts.set_not_kept(counts.not_kept() + 1);
    if (!finding.difference().empty()) ++differences[finding.difference()];
    finding.set_text(base::as_valid_utf8(finding.text().substr(0, 2 * meta::kMaxFailureBytes)));
    name(std::move(finding));
}

void ImportTally::add(ImportTally other) {
    add_counts(other.counts, &counts);
    unnamed += other.unnamed;
    for (const auto& [kind, count] : other.differences) differences[kind] += count;
    for (proto::Finding& finding : other.findings) name(std::move(finding));
}

void ImportTally::name(proto::Finding finding) {
    const std::size_t bytes = finding.ByteSizeLong();
    if (findings.size() < kMostNamed && named_bytes + bytes <= kMostNamedBytes) {
        named_bytes += bytes;
        findings.push_back(std::move(finding));
    } else {
        ++unnamed;
    }
}

}  // namespace hamster::importer
