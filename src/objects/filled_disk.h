// The context of kUnavailable for a body under which a disk became full. Clients are told of it.
#pragma once

#include <string_view>

namespace hamster::objects {

inline constexpr std::string_view kDiskFilledUnderBody =
    "a disk became full while a body was stored, and others have space";

}  // namespace hamster::objects
