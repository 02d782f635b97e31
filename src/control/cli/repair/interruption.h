// Lets `hamster repair` end in good order on SIGINT, SIGTERM and SIGHUP: it may have stopped a node
// that it has to start again. The first signal only sets a flag, and ends a read from the terminal.
// The second one ends the process at once, because a failing disk can block any wait, unless that
// would leave a service stopped.
#pragma once

#include <chrono>

namespace hamster::cli {

void catch_interruptions();
// Gives the signals their default effect again.
void release_interruptions();
// While this is on, no further signal ends the process. A lost terminal alone can send two.
void outlast_interruptions(bool is_on);
[[nodiscard]] bool is_interrupted();
// Returns false, perhaps early, if the command has been interrupted.
bool sleep_unless_interrupted(std::chrono::milliseconds time);

}  // namespace hamster::cli
