// Creates and recognizes the error that I/O on a drive returns after the drive was cut off, that
// is, taken out of use because it hung or failed (see Drive::cut_off() in drives.h). The error is a
// kIo with a reason of its own, so that callers can tell it from an error of the device itself.
#pragma once

#include <string>

#include "base/reason.h"

namespace hamster::runtime {

// A part of the error's message. RocksDB passes on only the text of an error, so the kv module
// searches for this phrase to restore the reason.
inline constexpr const char* kCutOffPhrase = " is out of use: ";

inline std::unexpected<Error> cut_off_error(const std::string& path, const std::string& why) {
    return fail(Code::kIo, Reason::kDriveCutOff, path + kCutOffPhrase + why);
}

inline bool is_cut_off_error(const Error& error) {
    return error.code == Code::kIo && error.reason == Reason::kDriveCutOff;
}

}  // namespace hamster::runtime
