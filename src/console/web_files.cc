#include "console/web_files.h"

namespace hamster::console {

std::span<const WebFile> built_files() { return {}; }

}  // namespace hamster::console
