// Collects the counts and findings of an import for one object key, or for the settings of one
// bucket; such a collection is a "tally". A finding is an entry in the import's report, such as a
// version that was left out or differs. Tasks fill tallies independently, and ImportLedger
// (ledger.h) then adds them to the stored progress. No I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "importer/counters.h"
#include "importer/differences.h"
#include "proto/transfer.pb.h"
#include "s3client/listings.h"

namespace hamster::importer {

// A property that a version has at the source, but not in this cluster.
struct NotKept {
    std::string text = {};
    std::string_view difference = {};  // its kind (differences.h); empty if clients notice nothing
};

struct ImportTally {
    // The limits of `findings`, because a key can have millions of versions. Further findings are
    // only counted, in `unnamed`.
    static constexpr std::size_t kMostNamed = 1000;
    static constexpr std::size_t kMostNamedBytes = 1U << 20U;  // two such fit into a command

    proto::ImportCounts counts = {};
    std::vector<proto::Finding> findings = {};
    std::size_t named_bytes = 0;
    std::uint64_t unnamed = 0;
    // the number of findings of each `difference`
    std::map<std::string, std::uint64_t> differences = {};

    // Both add a finding and count it; of findings about a bucket, only NOT_KEPT has a counter. The
    // ledger fills in the bucket's name.
    void find(proto::Finding::Kind kind, const s3client::ListedVersion& of, std::string_view text,
              std::string_view difference = {});
    void find_of_bucket(proto::Finding finding);
    void add(ImportTally other);

  private:
    void name(proto::Finding finding);
};

}  // namespace hamster::importer
