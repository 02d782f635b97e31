#include "base/reached.h"

namespace hamster::base {

void reached(std::string_view /*point*/) {}

}  // namespace hamster::base
