// The counts and findings of one key, or of the settings of one bucket. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "proto/transfer.pb.h"
#include "s3client/listings.h"
#include "transfer/import/counters.h"
#include "transfer/import/differences.h"

namespace hamster::transfer {

// What a version has at the source, and not here.
struct NotKept {
    std::string text = {};
    std::string_view difference = {};  // empty: clients get the same all the same
};

struct ImportTally {
    // A key can have millions of versions. Further findings are only counted.
    static constexpr std::size_t kMostNamed = 1000;
    static constexpr std::size_t kMostNamedBytes = 1U << 20U;  // two such fit into a command

    proto::ImportCounts counts = {};
    std::vector<proto::Finding> findings = {};
    std::size_t named_bytes = 0;
    std::uint64_t unnamed = 0;
    std::map<std::string, std::uint64_t> differences = {};  // findings, by their `difference`

    // These count it too; of a bucket only NOT_KEPT. The bucket is filled in by the ledger.
    void find(proto::Finding::Kind kind, const s3client::ListedVersion& of, std::string_view text,
              std::string_view difference = {});
    void find_of_bucket(proto::Finding finding);
    void add(ImportTally other);

  private:
    void name(proto::Finding finding);
};

}  // namespace hamster::transfer
