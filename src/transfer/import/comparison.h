// Compares the versions of one key on both sides. Pure. Format: docs/formats/import-report.md.
#pragma once

#include <string>
#include <vector>

#include "s3client/listings.h"
#include "transfer/import/provenance.h"
#include "transfer/import/tally.h"

namespace hamster::transfer {

struct ComparedVersion {
    s3client::ListedVersion listed = {};
    bool is_written_here = false;
    bool is_of_lifecycle = false;
    bool expires_only_here = false;  // such a marker, which the source's rules would not make
    bool is_locked = false;
    Provenance provenance = Provenance::kOther;
    std::string unreadable = {};  // why its bytes are not back; empty: they were not lost, or are
};
// The next versions of the key on one side, newest first.
struct ComparedSide {
    std::vector<ComparedVersion> versions = {};
    bool has_more = false;  // of this key; then `versions` is not empty
};

struct ComparisonTerms {
    bool lists_removals = false;  // it says only what mirroring would remove, and what not
    bool takes_unmarked = false;  // such versions are from this source
    bool keeps_deleted = false;   // the operator has accepted that difference
    bool is_copy = false;         // the source is one of the bucket here
    bool fetches_back = false;
};

// Judges what can be judged without seeing more, and takes it out of both sides: at least one
// version, and all if neither side has more.
void compare_sides(ComparedSide* source, ComparedSide* own, ImportTally* tally,
                   const ComparisonTerms& terms = {});

// The hash chain over a listing, one version longer. It begins empty.
std::string chained(const std::string& digest, const s3client::ListedVersion& version);

}  // namespace hamster::transfer
