#include "cli/terminal.h"

#include <fmt/format.h>

#include <ostream>

namespace hamster::cli {

int report_error(Terminal& terminal, const Error& error, int code) {
    terminal.err << fmt::format("hamster: {}\n", error.context);
    return code;
}

}  // namespace hamster::cli
