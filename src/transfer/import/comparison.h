// Compares the versions of one key on both sides. Pure. Format: docs/formats/import-report.md.
#pragma once

#include <string>
#include <vector>

#include "s3client/listings.h"
#include "transfer/import/tally.h"

namespace hamster::transfer {

struct ComparedVersion {
    s3client::ListedVersion listed = {};
    bool is_written_here = false;
    bool is_of_lifecycle = false;
    bool expires_only_here = false;  // such a marker, which the source's rules would not make
    bool is_unreadable = false;
};
// The next versions of the key on one side, newest first.
struct ComparedSide {
    std::vector<ComparedVersion> versions = {};
    bool has_more = false;  // of this key; then `versions` is not empty
};

// Judges what can be judged without seeing more, and takes it out of both sides: at least one
// version, and all if neither side has more.
void compare_sides(ComparedSide* source, ComparedSide* own, ImportTally* tally);

// The hash chain over a listing, one version longer. It begins empty.
std::string chained(const std::string& digest, const s3client::ListedVersion& version);

}  // namespace hamster::transfer
