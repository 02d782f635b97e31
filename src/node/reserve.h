// The file `reserve` holds disk space against other programs. When they have filled the disk, the
// node gives the space back, so that it can start, read and delete; when there is space, the file
// grows again. It shrinks in pieces, because the other program may take each piece, too: the last
// pieces are only for the metadata's log, and the very last only for starts. Its content means
// nothing, and the node works without it. Control loop.
//
// Where the disk copies on write, the file is noise, written in small pieces: ZFS allocates nothing
// ahead and compresses zeros, and btrfs frees what it allocated at once only as a whole.
//
// It also measures what a quota leaves, so that a quota counts as a full disk (disk_quota.h).
#pragma once

#include <cstdint>
#include <functional>

#include "base/result.h"
#include "jobs/runner.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::node {

class Reserve {
  public:
    // `bytes`: its whole size; 0: there is none, and nothing is done. `log_file_bytes`: what the
    // log takes at once.
    Reserve(runtime::World* control, jobs::Runner* runner, std::uint64_t bytes,
            std::uint64_t log_file_bytes);

    // Before the stores are opened.
    runtime::Task<void> make_room_to_start();
    // For another file of the log. False: there is no reserve, and another try is of no use.
    runtime::Task<bool> make_room_for_log();

    // From here on it follows the free space by itself.
    void start(std::function<bool()> log_waits);
    runtime::Task<void> stop() { return jobs_.stop(); }

  private:
    jobs::Step follow(bool log_waits);
    // Measures if a quota has refused a write, and now and then while one limits the space.
    runtime::Task<void> follow_quota();
    runtime::Task<void> measure_quota();
    // Shrinks until `wanted` bytes of the disk are free, but not below `floor`.
    runtime::Task<void> give(std::uint64_t wanted, std::uint64_t floor);
    runtime::Task<Result<void>> shrink(std::uint64_t wanted, std::uint64_t floor);
    runtime::Task<Result<void>> grow();
    runtime::Task<Result<void>> grow_to(std::uint64_t size);
    runtime::Task<Result<void>> remake(std::uint64_t most_bytes);
    runtime::Task<Result<void>> fill_with_noise(runtime::File* file, std::uint64_t size);
    runtime::Task<void> wait_for_space(std::uint64_t free_before);
    // A disk that does not say counts as having space.
    [[nodiscard]] std::uint64_t free_bytes() const;

    runtime::World* control_;
    const std::uint64_t bytes_;
    const std::uint64_t log_file_bytes_;
    std::uint64_t held_ = 0;  // what is known to be allocated; a copy of the file may have holes
    bool has_given_ = false;  // since it was whole
    runtime::Semaphore one_change_{1};
    runtime::Semaphore one_for_log_{1};
    runtime::Time next_for_log_{INT64_MIN};
    std::uint64_t quota_refusals_ = 0;  // at the last measurement
    runtime::Time next_measurement_{INT64_MIN};
    jobs::Group jobs_;
};

}  // namespace hamster::node
