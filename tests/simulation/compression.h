// What the scenarios that compress share: which seeds do, and a look at what has been stored.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "meta/view/view.h"

namespace hamster::simulation {

// The most that the operator of a run ever chooses.
enum class Compresses { kNothing, kPlain, kAlsoEncrypted };

Compresses draw_compression(std::uint64_t seed);
// For the text of a plan.
std::string_view words_for(Compresses most);

// The request of SetCompression. No `bucket`: for the cluster.
std::string compression_json(std::string_view mode, std::string_view bucket = {});
std::string_view widest_mode(Compresses most);
// Any mode up to `most`, for the cluster or the bucket.
std::string some_compression_json(Compresses most, std::string_view bucket, std::uint64_t dice);

struct StoredPart {
    proto::Version of;
    meta::BlobEntry entry;
};
// Of all versions in the bucket.
std::vector<StoredPart> stored_parts(const meta::View& view, std::string_view bucket);

// Empty: the operator has allowed what was done to this blob.
std::string flaw_of_compression(const meta::BlobEntry& entry, Compresses most);

}  // namespace hamster::simulation
