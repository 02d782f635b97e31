// Fault injection for the in-memory store, used by tests and the simulator. It can make scans miss
// rows without an error, as a faulty storage library does, while point reads still find them. It
// can also make reads seem to need the disk, and writes stall. Pass it in Options::scan_faults.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace hamster::kv {

class ScanFaults {
  public:
    enum class Fault : std::uint8_t {
        kNone,
        kEnds,   // the scan ends before the row
        kSkips,  // the scan skips the row
    };
    // Called each time that an iterator is about to land on a row. Empty: no faults.
    std::function<Fault(std::string_view key)> at_row;
    // Whether a read inside a NonBlockingReads scope (cold_reads.h) would need the disk. Empty:
    // never.
    std::function<bool(std::string_view key)> is_cold;
    // The result of Store::is_behind(). Empty: false.
    std::function<bool()> is_behind;
};

}  // namespace hamster::kv
