// Checks one file of the audit export by itself. It passes only if every byte is as it was signed.
// Else the chain tells which record is the first that is wrong. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "feed/export/audit_file.h"

namespace hamster::feed {

struct Finding {
    enum class Kind : std::uint8_t {
        // Of one file.
        kChanged,
        kRemoved,
        kReordered,
        kInserted,
        kBadHead,
        kBadSignature,
        kOtherKey,
        kResaved,
        kNewerFormat,
        kUnreadable,
        // Of files together.
        kMissing,
        kConflict,
        // What the cluster has declared itself.
        kGap,
        kRecovery,
    };
    Kind kind = Kind::kChanged;
    std::string text = {};       // for people
    std::uint64_t sequence = 0;  // of the first record that it is about; 0: none
    std::uint64_t line = 0;      // from 1; 0: none
    std::string file = {};

    [[nodiscard]] bool is_declared() const { return kind >= Kind::kGap; }
};
// For JSON. A released name never changes.
std::string_view name_of(Finding::Kind kind);

struct SoundFile {
    FileHead head = {};
    std::vector<std::string> chains = {};  // of each record
    std::uint64_t first_ms = 0;
    std::uint64_t last_ms = 0;
};

// `keys`: the public keys that are trusted; none: the one that the file names.
std::expected<SoundFile, Finding> check_file(std::string_view bytes,
                                             std::span<const std::string> keys);

}  // namespace hamster::feed
