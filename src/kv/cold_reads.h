// Keeps reads that need the disk off the loops (docs/adr/0102). A loop tries its reads inside a
// WarmOnly. If one of them is cold, all that came of them is dropped, and the pool does them again.
//
// Invariant: a cold read leaves no trace. It is no damage, and no cache remembers it.
#pragma once

#include <type_traits>
#include <utility>

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::kv {

// While it lives, no read of a store on this thread waits for a disk: it answers kUnavailable.
// Never across a co_await, and not within another one.
class WarmOnly {
  public:
    WarmOnly();
    ~WarmOnly();
    WarmOnly(const WarmOnly&) = delete;
    WarmOnly& operator=(const WarmOnly&) = delete;

    // True: nothing counts that was made of the reads, for somebody may have passed over the error.
    [[nodiscard]] bool was_cold() const { return was_cold_; }

    // The rest is about the one of this thread, if it has any.
    [[nodiscard]] static bool is_on();
    // A store has refused a read.
    static void note_cold();
    // kUnavailable if was_cold().
    static Result<void> check();
    // Before a step that cannot be taken back: check(), and after a success reads may wait again.
    static Result<void> end();

  private:
    mutable bool was_cold_ = false;
};

// Runs `fn` on this loop if all that it reads is in memory, and else again on the pool. So it must
// have no effect but its result, and must not touch what other tasks of the loop change.
template <class Fn>
runtime::Task<std::invoke_result_t<Fn>> read(runtime::BlockingPool* pool, Fn fn) {
    {
        const WarmOnly attempt;
        auto result = fn();
        if (!attempt.was_cold()) co_return result;
    }
    co_return co_await runtime::run_blocking(pool, std::move(fn), runtime::WorkKind::kReads);
}

}  // namespace hamster::kv
