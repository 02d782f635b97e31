#include "base/partitions.h"

namespace hamster {

// Stands in for the one of src/foundation/base/partitions.cc: in the simulator, and in the tests of
// objects.
std::uint16_t base::partitions() { return 256; }

}  // namespace hamster
