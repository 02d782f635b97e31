// One file system of a simulated machine, as a test handles it. The process reaches it through
// Machine::drives(). It has the faults of disk.h, crashes with its machine, and lives as long as
// the simulator. Every call is allowed while the process runs, also from a task.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "runtime/drives.h"
#include "runtime/sim/simulator.h"

namespace hamster::runtime::sim {

struct VolumeState;

class Volume {
  public:
    explicit Volume(std::shared_ptr<VolumeState> state) : state_(std::move(state)) {}

    // Every call answers kIo, also those that hang. What was not synced is lost, as in a crash.
    void die();
    // It can be opened again, with its data. A Drive from before its death stays dead.
    void revive();
    [[nodiscard]] bool is_dead() const;
    // No call ends, also after a crash. Drives::open() answers kTimeout.
    void hang();
    // The stuck calls are carried out now, also those of a Drive that was cut off.
    void unhang();
    [[nodiscard]] bool hangs() const;

    void set_faults(const DiskFaults& faults);  // with its capacity
    [[nodiscard]] const DiskFaults& faults() const;
    // To change what later openings see. At first each volume has a device of its own.
    Device& device();

    [[nodiscard]] std::shared_ptr<const DiskImage> take_image() const;
    // The image may be of another volume. Each Drive that is open on it is dead from here on.
    void set_back(const DiskImage& image);

    // As those of Machine.
    [[nodiscard]] Result<std::string> durable_content(const std::string& path) const;
    [[nodiscard]] std::vector<std::string> durable_names(const std::string& path) const;
    void flip_bit(const std::string& path, std::uint64_t bit);
    bool make_unreadable(const std::string& path, std::uint64_t offset);
    void make_readable();
    void cut_file(const std::string& path, std::uint64_t size);
    void remove_file(const std::string& path);
    [[nodiscard]] std::uint64_t size_of(const std::string& path) const;
    [[nodiscard]] std::uint64_t allocated_bytes() const;
    // Whether a name was ever made on it, durably or not.
    [[nodiscard]] bool was_written() const;

    [[nodiscard]] const std::shared_ptr<VolumeState>& state() const { return state_; }

  private:
    std::shared_ptr<VolumeState> state_;
};

}  // namespace hamster::runtime::sim
