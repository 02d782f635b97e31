// What follows from the listing of a source alone. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proto/records.pb.h"
#include "s3client/listings.h"

namespace hamster::transfer {

// Without neighbours and checksum.
proto::Foreign foreign_of_listed(const s3client::ListedVersion& version);
// For people: why it cannot be stored here. Empty: it can.
std::string obstacle_of(const s3client::ListedVersion& version);
// The N of an ETag that ends in -N; 0: it was no multipart upload.
std::uint32_t parts_in_etag(std::string_view etag);
// The size of part with which a usual client makes so many parts; 0: none does.
std::uint64_t likely_part_size(std::uint64_t size, std::uint32_t parts);
// The 16 bytes that the ETag spells, in front of any -N; empty: it has another form.
std::string md5_in_etag(std::string_view etag);

// Some versions of one key that follow each other, newest first.
struct KeyChunk {
    std::vector<s3client::ListedVersion> versions = {};
    // The ids of the versions in front of them and behind them, if the key has more.
    std::optional<std::string> newer = {};
    std::optional<std::string> older = {};
};
// Puts the versions that a second site has moved up back below those that were made later.
void undo_moves(KeyChunk* chunk);
// The order in which they are stored: each one then finds a neighbour here, which decides its place
// if dates are equal. Those above the newest one that is here go oldest first. The others, and
// all below a newer chunk, go newest first. `newest_here`: its index, or the number of versions.
std::vector<std::size_t> storing_order(const KeyChunk& chunk, std::size_t newest_here);
// Sets Foreign.older and Foreign.newer for the version at this index.
void name_neighbours(const KeyChunk& chunk, std::size_t index, proto::Foreign* foreign);

}  // namespace hamster::transfer
