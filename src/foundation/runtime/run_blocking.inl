// Implementation of run_blocking(); included by world.h.
#pragma once

#include <optional>
#include <type_traits>
#include <utility>

namespace hamster::runtime {

namespace detail {
// The part that is the same for every `fn`. The pool's job owns the caller's frames until it ends,
// so `state` may lie in one of them.
Task<void> call_on_pool(BlockingPool* pool, void (*call)(void*), void* state, WorkKind kind);

template <class Fn>
struct BlockingCall {
    Fn* fn;
    std::optional<std::invoke_result_t<Fn>> result;

    static void run(void* state) {
        auto* const self = static_cast<BlockingCall*>(state);
        // The function is destroyed at the end of this scope. Callers may rely on that: a store is
        // closed when its last reference is dropped.
        Fn work = std::move(*self->fn);
        self->result.emplace(work());
    }
};
}  // namespace detail

template <class Fn>
Task<std::invoke_result_t<Fn>> run_blocking(BlockingPool* pool, Fn fn, WorkKind kind) {
    static_assert(!std::is_void_v<std::invoke_result_t<Fn>>, "return a Result<void> instead");
    detail::BlockingCall<Fn> call{&fn, std::nullopt};
    co_await detail::call_on_pool(pool, &call.run, &call, kind);
    co_return std::move(*call.result);
}

}  // namespace hamster::runtime
