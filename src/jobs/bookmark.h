// Where a long job goes on after a restart: one number in a file of this node
// (docs/formats/bookmark.md). It may be lost, old or too large. So it only says where to begin,
// never that what lies before it is done. One loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/world.h"

namespace hamster::jobs {

class Bookmark {
  public:
    static constexpr runtime::Micros kSaveEvery = std::chrono::seconds(10);

    Bookmark(runtime::World* world, std::string_view job)
        : world_(world), path_(std::string("bookmark.").append(job)) {}

    // The place, if it is one on the way to this goal; else 0. `goal`: any bytes that differ from
    // one task of the job to the next.
    runtime::Task<std::uint64_t> open(std::string goal);
    // In memory only.
    void move_to(std::uint64_t place) { place_ = place; }
    // After some work. It writes a new place, and only once in kSaveEvery.
    runtime::Task<void> save();
    // There is no goal any more. Only the first of several calls touches the disk.
    runtime::Task<void> remove();

  private:
    runtime::World* world_;
    std::string path_;
    std::string head_;  // of the file: version and goal. Empty: not open
    std::uint64_t place_ = 0;
    std::uint64_t saved_place_ = 0;
    runtime::Time saved_at_;
    bool may_exist_ = true;
};

}  // namespace hamster::jobs
