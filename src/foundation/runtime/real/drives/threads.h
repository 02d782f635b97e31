// An elastic thread pool for the I/O of one drive. Threads start on demand, up to a maximum, and
// exit after ten idle seconds. They are detached and never joined, because one may be stuck in a
// hung device for ever. Thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace hamster::runtime::real {

class ElasticThreadPool {
  public:
    // `name` must be a string literal. `use_batch_scheduling` runs the threads with SCHED_BATCH;
    // see set_batch_scheduling().
    ElasticThreadPool(const char* name, std::size_t most, bool use_batch_scheduling = false);
    ElasticThreadPool(const ElasticThreadPool&) = delete;
    ElasticThreadPool& operator=(const ElasticThreadPool&) = delete;
    // What was posted still runs.
    ~ElasticThreadPool();

    void post(std::move_only_function<void()> work);
    // Blocks until all that was posted has ended.
    void wait_idle();

  private:
    struct State;
    std::shared_ptr<State> state_;
};

}  // namespace hamster::runtime::real
