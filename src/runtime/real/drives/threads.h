// Threads that begin when there is work, end when there has been none for a while, and are never
// joined: one may be stuck in a device for ever. Any thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace hamster::runtime::real {

class LazyThreads {
  public:
    // `name` is a literal. `are_patient`: see set_patient().
    LazyThreads(const char* name, std::size_t most, bool are_patient = false);
    LazyThreads(const LazyThreads&) = delete;
    LazyThreads& operator=(const LazyThreads&) = delete;
    // What was posted still runs.
    ~LazyThreads();

    void post(std::move_only_function<void()> work);
    // Blocks until all that was posted has ended.
    void wait_idle();

  private:
    struct State;
    std::shared_ptr<State> state_;
};

}  // namespace hamster::runtime::real
