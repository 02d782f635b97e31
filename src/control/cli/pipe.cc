#include "cli/pipe.h"

#include <poll.h>
#include <unistd.h>

#include <ostream>

#include "cli/remote/guarded_output.h"

namespace hamster::cli {

std::optional<int> end_of_output(Terminal& terminal) {
    const bool is_written = unguarded(terminal.out).flush().good();
    pollfd output{.fd = STDOUT_FILENO, .events = 0, .revents = 0};
    if (::poll(&output, 1, 0) == 1 && (output.revents & (POLLERR | POLLHUP)) != 0) return kExitOk;
    if (is_written) return std::nullopt;
    return report_error(terminal, {Code::kIo, "the output cannot be written. Is its disk full?"});
}

}  // namespace hamster::cli
