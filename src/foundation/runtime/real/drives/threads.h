// An elastic thread pool for the I/O of one drive. Its first thread stays as long as the pool, so
// its work never depends on a thread of another drive. Further ones start on demand, up to a
// maximum and within the spare threads of the process, and exit after ten idle seconds. Work for
// which no thread can be started waits for those that the pool has. Threads are detached and never
// joined, because one may be stuck in a hung device for ever. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>

#include "base/bytes.h"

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

    // Starts the first thread ahead of the first post(), when other processes may have taken all
    // tasks.
    void start();
    void post(std::move_only_function<void()> work);
    // Blocks until all that was posted has ended.
    void wait_idle();

    // Sets how many threads all pools together may have beyond their first. At first there is no
    // limit.
    static void set_spare_threads(std::uint64_t count);
    // Tries again to start the first threads that the kernel has refused. Call it now and then.
    static void start_refused_threads();

  private:
    struct State;
    std::shared_ptr<State> state_;
};

// Returns an aligned, thread-local scratch buffer, valid until the next use on this thread. A
// buffer that is too large to be cached is stored in `large`.
base::MutableBytes scratch_buffer(std::size_t bytes, base::Buffer* large);

}  // namespace hamster::runtime::real
