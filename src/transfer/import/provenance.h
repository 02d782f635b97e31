// What a bucket or version here has to do with the source of an import. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "meta/view/view.h"
#include "proto/transfer.pb.h"

namespace hamster::transfer {

// As in Origin.source. Never 0.
std::uint64_t mark_of_source(std::string_view url);

enum class Provenance : std::uint8_t {
    kThisSource,
    kUnmarked,  // imported below level 13
    kOther,     // written here, a replica, or from another address
};
Provenance provenance_of(const proto::Version& version, std::uint64_t mark);

// Whether the reports show that no import from another address has copied into the bucket.
Result<bool> is_only_source(const meta::View& view, const std::string& url,
                            const std::string& bucket);
// The operator says so, or the bucket is replicated to the source under the same name.
Result<bool> source_has_copy_of(const meta::View& view, const proto::Import& job,
                                const std::string& bucket);

}  // namespace hamster::transfer
