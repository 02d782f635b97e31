#include "transfer/import/tally.h"

#include <utility>

#include "base/encoding.h"
#include "meta/schema/limits.h"
#include "meta/schema/origin.h"
#include "meta/schema/replication.h"

namespace hamster::transfer {

void add_counts(const proto::ImportCounts& more, proto::ImportCounts* sum) {
    sum->set_keys(sum->keys() + more.keys());
    sum->set_versions(sum->versions() + more.versions());
    sum->set_markers(sum->markers() + more.markers());
    sum->set_bytes(sum->bytes() + more.bytes());
    sum->set_new_versions(sum->new_versions() + more.new_versions());
    sum->set_new_bytes(sum->new_bytes() + more.new_bytes());
    sum->set_copied(sum->copied() + more.copied());
    sum->set_copied_bytes(sum->copied_bytes() + more.copied_bytes());
    sum->set_updated(sum->updated() + more.updated());
    sum->set_unchanged(sum->unchanged() + more.unchanged());
    sum->set_left_out(sum->left_out() + more.left_out());
    sum->set_locked(sum->locked() + more.locked());
    sum->set_equal(sum->equal() + more.equal());
    sum->set_equal_bytes(sum->equal_bytes() + more.equal_bytes());
    sum->set_missing(sum->missing() + more.missing());
    sum->set_different(sum->different() + more.different());
    sum->set_deleted_at_source(sum->deleted_at_source() + more.deleted_at_source());
    sum->set_written_here(sum->written_here() + more.written_here());
    sum->set_not_kept(sum->not_kept() + more.not_kept());
}

void ImportTally::find(proto::Finding::Kind kind, const s3client::ListedVersion& of,
                       std::string_view text) {
    if (kind == proto::Finding::NOT_KEPT) counts.set_not_kept(counts.not_kept() + 1);
    if (kind == proto::Finding::LEFT_OUT) counts.set_left_out(counts.left_out() + 1);
    proto::Finding finding;
    finding.set_kind(kind);
    finding.set_key(of.key.substr(0, 2 * meta::kMaxKeyBytes));
    finding.set_version(of.id.empty() ? "null" : of.id.substr(0, meta::kMaxOriginVersionBytes));
    finding.set_text(base::as_valid_utf8(text.substr(0, meta::kMaxFailureBytes)));
    name(std::move(finding));
}

void ImportTally::find_of_bucket(proto::Finding finding) {
    if (finding.kind() == proto::Finding::NOT_KEPT) counts.set_not_kept(counts.not_kept() + 1);
    finding.set_text(base::as_valid_utf8(finding.text().substr(0, 2 * meta::kMaxFailureBytes)));
    name(std::move(finding));
}

void ImportTally::add(ImportTally other) {
    add_counts(other.counts, &counts);
    unnamed += other.unnamed;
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

}  // namespace hamster::transfer
