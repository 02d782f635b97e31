#include "runtime/task.h"

namespace hamster::runtime {

Task<void> yield() { co_await asio::post(asio::use_awaitable); }

Task<void> run_on(Executor executor, Task<void> task) {
    return asio::co_spawn(executor, std::move(task), asio::use_awaitable);
}

}  // namespace hamster::runtime
