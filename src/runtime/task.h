// Coroutines. Task<T> is asio's awaitable on a type-erased executor: the same type over a real
// io_context and over the simulator's executor.
// Rules (docs/architecture.md, "Coroutines"): parameters by value or a pointer whose owner
// outlives the gate; one co_await per statement; never resume on another loop than the one that
// suspended; after every co_await re-read shared state.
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

// Lets everything run that is already waiting for its turn on this loop.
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
