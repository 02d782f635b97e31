// What the settings of a bucket do for a file under one name, and to it. A file can lose protection
// by another place alone, also if it keeps all that it has itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "iam/fault.h"
#include "meta/view/view.h"
#include "s3/auth/rights.h"

namespace hamster::console {

struct PlacedFile {
    proto::Bucket bucket;
    std::string key;
    proto::Version version;
};

struct Shelter {
    enum class Readers : std::uint8_t { kChosen, kAllUsers, kAnybody };
    Readers readers = Readers::kChosen;
    std::uint64_t expires_ms = UINT64_MAX;  // by a lifecycle rule
    std::size_t replicas = 0;               // at other sites
};

// What conditions see of a request for it over TLS.
s3::SentFacts facts_of_reading(const PlacedFile& file);

// As if the file were written now.
iam::Outcome<Shelter> shelter_of(const meta::View& view, PlacedFile file, std::uint64_t now_ms);

}  // namespace hamster::console
