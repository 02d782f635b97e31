// The coroutine type of all asynchronous code. Task<T> is Asio's awaitable on a type-erased
// executor, so the same code runs on a real io_context and on the simulator's executor. A "loop" is
// one single-threaded event loop.
//
// The rules (docs/internals/runtime.md, "Coroutines"):
// - Pass parameters by value, or as a pointer whose owner outlives the task's Gate (sync.h).
// - Write one co_await per statement.
// - Always resume on the loop that suspended.
// - Read shared state again after every co_await.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <optional>
#include <utility>

namespace hamster::runtime {

namespace asio = boost::asio;

using Executor = asio::any_io_executor;

template <class T = void>
using Task = asio::awaitable<T>;

// Suspends the caller until everything that is already queued on this loop has run.
Task<void> yield();

namespace detail {
template <class T>
Task<void> store_result(std::optional<T>* out, Task<T> task) {
    out->emplace(co_await std::move(task));
}
}  // namespace detail

// Runs `task` on another loop and resumes the caller on its own loop with the result. Both loops
// must outlive the call. An exception that escapes `task` aborts the process.
Task<void> run_on(Executor executor, Task<void> task);
template <class T>
Task<T> run_on(Executor executor, Task<T> task) {
    std::optional<T> result;  // so that co_spawn() is compiled once, and not for each T
    co_await run_on(std::move(executor), detail::store_result<T>(&result, std::move(task)));
    co_return std::move(*result);
}

}  // namespace hamster::runtime
