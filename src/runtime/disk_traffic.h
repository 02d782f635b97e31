// Counts what one process asks of its disk, so that a timed write can say what it had to wait
// behind. Any thread, without locks: counts that are read while others work may be off by those.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::runtime {

class DiskTraffic {
  public:
    // One operation, for as long as the disk works on it.
    class Operation {
      public:
        Operation(DiskTraffic* traffic, std::uint64_t bytes) : traffic_(traffic), bytes_(bytes) {
            traffic_->begun_.add(bytes_);
        }
        Operation(const Operation&) = delete;
        Operation& operator=(const Operation&) = delete;
        ~Operation() { traffic_->ended_.add(bytes_); }

      private:
        DiskTraffic* traffic_;
        std::uint64_t bytes_;
    };

    struct Amount {
        std::uint64_t operations = 0;
        std::uint64_t bytes = 0;
    };
    struct Mark {
        Amount ended;  // first: whatever has ended has begun
        Amount begun;
    };
    [[nodiscard]] Mark mark() const { return {ended_.load(), begun_.load()}; }

    // Of a write that began at `mark`, has just ended, and is no Operation itself. It waited behind
    // what was under way then, or behind what has ended since, whichever is more.
    [[nodiscard]] TimedWrite timed(const Mark& mark, Micros took) const {
        const Amount now = ended_.load();
        return {took, std::max(mark.begun.operations, now.operations) - mark.ended.operations,
                std::max(mark.begun.bytes, now.bytes) - mark.ended.bytes};
    }

    // Whether timed writes take as long as on a hard disk. Controllers and virtual disks do not
    // tell the kernel truly whether they rotate.
    [[nodiscard]] bool is_slow() const { return slow_writes_ >= 2; }
    void note_timed(const TimedWrite& write) {
        using std::chrono::milliseconds;
        if (write.took < milliseconds(3)) slow_writes_ = 0;
        if (write.took >= milliseconds(write.other_operations == 0 ? 6 : 25)) ++slow_writes_;
    }

    void note_durable_write() { ++durable_writes_; }
    [[nodiscard]] std::uint64_t durable_writes() const { return durable_writes_; }
    void note_error() { ++errors_; }
    [[nodiscard]] std::uint64_t errors() const { return errors_; }

  private:
    struct Count {
        void add(std::uint64_t more_bytes) {
            ++operations;
            bytes += more_bytes;
        }
        [[nodiscard]] Amount load() const { return {operations, bytes}; }

        std::atomic<std::uint64_t> operations{0};
        std::atomic<std::uint64_t> bytes{0};
    };

    std::atomic<std::uint64_t> slow_writes_{0};  // since the last quick one
    Count begun_;
    Count ended_;
    std::atomic<std::uint64_t> durable_writes_{0};
    std::atomic<std::uint64_t> errors_{0};
};

}  // namespace hamster::runtime
