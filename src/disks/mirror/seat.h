// A disk, or the fast directory, from its opening until it is out of use. Control loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "proto/label.pb.h"
#include "runtime/drives.h"

namespace hamster::disks {

// Which changes it gets. It has missed none of them.
enum class Role : std::uint8_t { kNone, kIdentity, kMirror };

// In which files are compared and copied.
inline constexpr std::uint64_t kChunkBytes = 256 << 10;

struct Seat {
    [[nodiscard]] bool works() const { return drive->why_cut_off().empty(); }
    [[nodiscard]] runtime::Disk* disk() const { return &drive->disk(); }

    std::shared_ptr<runtime::Drive> drive;
    std::string key;
    std::uint32_t number = 0;  // 0: the fast directory
    std::unique_ptr<runtime::File> label;
    proto::FileBirth birth;  // as its label says
    Role role = Role::kNone;
    bool is_leaving = false;           // the record does not count it again
    bool has_failed_to_write = false;  // its label, with an error and not by hanging
    // While it gets a role: the files that it has, each with the chunks that have changed since.
    std::map<std::string, std::set<std::uint64_t>> copied;
    bool has_leftovers = true;  // perhaps, of a mirror or a store
    std::string trouble;        // why it has lost a role, or did not get it
    std::uint32_t failures = 0;
    runtime::Time not_before{INT64_MIN};  // it gets no role
};
using SeatPtr = std::shared_ptr<Seat>;
using Seats = std::vector<SeatPtr>;

}  // namespace hamster::disks
