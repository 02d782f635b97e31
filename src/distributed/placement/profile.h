// The erasure profiles that Hamster supports. A profile k+m stores an object as k data shards and m
// parity shards, of which any k suffice. This header has the default profile for each number of
// nodes, and converts profiles to and from text for the operator. The functions are pure and
// thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "erasure/codec.h"

namespace hamster::placement {

using erasure::Profile;

// Returns the tested profiles, the narrowest first: 1+0, 1+1, 2+1, 2+2, 3+2, 4+2, 6+2, 6+3, 8+3.
std::span<const Profile> supported_profiles();
bool is_supported(Profile profile);
// Whether profile_for() can return it. Releases before 0.16.0 know no others.
bool is_single_disk_default(Profile profile);

// The default for so many active nodes (at least 1) with one disk each: 1+0 for 1, 1+1 for 2, 2+1
// for 3 and 4, 3+2 for 5, and 4+2 from 6 on. For nodes with several disks, see automatic_profile.h.
Profile profile_for(std::size_t active_nodes);
// The profile of small objects and parts: whole copies that survive as many losses as `profile`.
Profile small_copies(Profile profile);

std::string to_string(Profile profile);  // "4+2"
// Accepts exactly what to_string() writes. Fails with kInvalid for any other text and for an
// unsupported profile; the error lists the supported ones.
Result<Profile> parse_profile(std::string_view text);

// Of the raw capacity, the part that objects get, in percent, rounded: 67 for 4+2.
std::uint32_t efficiency_percent(Profile profile);
// Describes the tolerated losses, as in "any 2 nodes", "any 1 node" or "no node".
std::string losses_text(Profile profile, std::string_view what = "node");
// For people: "4+2: 67 % of the capacity is usable; objects survive the loss of any 2 nodes".
std::string describe(Profile profile);

}  // namespace hamster::placement
