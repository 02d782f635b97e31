// The error of a call to a drive that was cut off.
#pragma once

#include <string>

#include "base/reason.h"

namespace hamster::runtime {

// Only the text of an error passes through RocksDB, so kv restores the reason from these words.
inline constexpr const char* kCutOffWords = " is out of use: ";

inline std::unexpected<Error> cut_off_error(const std::string& path, const std::string& why) {
    return fail(Code::kIo, Reason::kDriveCutOff, path + kCutOffWords + why);
}

inline bool is_cut_off_error(const Error& error) {
    return error.code == Code::kIo && error.reason == Reason::kDriveCutOff;
}

}  // namespace hamster::runtime
