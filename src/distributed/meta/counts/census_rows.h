// Encodes the blob counts of a large partition (a placement group of stored bodies; blob_census.h)
// as a row of the metadata store, so that a start need not scan the partition's blobs. Each replica
// decides for itself which of these rows it keeps, so they are left out of the checksum by which
// replicas are compared. Invariant: a row that exists is what a recount would give, because the
// state machine changes it in the same batch as the blobs. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "meta/counts/blob_census.h"

namespace hamster::meta {

inline constexpr std::string_view kCensusRows = "scensus/";  // prefix

std::string census_row(std::uint16_t partition);
std::string encode_counts(const std::vector<BlobCount>& counts);
// Returns nullopt if the value cannot be parsed. The blobs then have to be counted.
std::optional<std::vector<BlobCount>> decode_counts(std::string_view row);

}  // namespace hamster::meta
