// Makes scans of the store in memory miss rows without an error, as a faulty library does. Point
// reads still find these rows. It also makes rows cold, and writes stall. For tests and the
// simulator.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace hamster::kv {

class ScanFaults {
  public:
    enum class Fault : std::uint8_t {
        kNone,
        kEnds,   // the scan ends in front of the row
        kSkips,  // it goes on behind the row
    };
    // Asked each time that an iterator is about to stand on a row. Empty: no faults.
    std::function<Fault(std::string_view key)> at_row;
    // Asked at each get and each move within a WarmOnly (cold_reads.h). Empty: all is in memory.
    std::function<bool(std::string_view key)> is_cold;
    // The answer of Store::is_behind(). Empty: false.
    std::function<bool()> is_behind;
};

}  // namespace hamster::kv
