// The error of a call to a drive that was cut off. It is known by its words: only they get through
// RocksDB.
#pragma once

#include <string>

#include "base/result.h"

namespace hamster::runtime {

inline constexpr const char* kCutOffWords = " is out of use: ";

inline std::unexpected<Error> cut_off_error(const std::string& path, const std::string& why) {
    return fail(Code::kIo, path + kCutOffWords + why);
}

inline bool is_cut_off_error(const Error& error) {
    return error.code == Code::kIo && error.context.contains(kCutOffWords);
}

}  // namespace hamster::runtime
