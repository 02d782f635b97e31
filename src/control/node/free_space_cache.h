// Gives S3 handlers the estimate of free space that `hamster status` shows. It keeps each estimate
// for some seconds, and concurrent calls share a request, so that clients cannot load the leader.
#pragma once

#include <cstdint>
#include <optional>

#include "admin/backend.h"
#include "runtime/sync.h"
#include "runtime/task.h"
#include "s3/front/free_space.h"

namespace hamster::node {

class FreeSpaceCache final : public s3::FreeSpace {
  public:
    // `node` outlives it, and has started before the first call.
    explicit FreeSpaceCache(admin::Backend* node) : node_(node) {}

    runtime::Task<std::optional<std::uint64_t>> bytes_that_fit() override;

  private:
    // These two run on the control loop.
    runtime::Task<std::optional<std::uint64_t>> recent_estimate();
    runtime::Task<void> ask_leader();

    admin::Backend* node_;
    std::optional<std::uint64_t> estimate_;
    runtime::Time expires_at_{};
    bool is_asking_ = false;
    runtime::Signal has_answer_;
};

}  // namespace hamster::node
