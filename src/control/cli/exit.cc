#include "cli/exit.h"

namespace hamster::cli {

Failure::Failure(Error its_error)
    : error(std::move(its_error)),
      exit_code(error.code == Code::kUnavailable ? kExitNotRunning : kExitFailed) {}

Failure::Failure(Error its_error, int its_exit_code)
    : error(std::move(its_error)), exit_code(its_exit_code) {}

std::unexpected<Failure> fail_with(int exit_code, Error error) {
    return std::unexpected(Failure(std::move(error), exit_code));
}

std::unexpected<Failure> fail_usage(std::string text) {
    return fail_with(kExitUsage, {Code::kInvalid, std::move(text)});
}

int report_exit(Terminal& terminal, const Exit& exit) {
    return exit ? *exit : report_failure(terminal, exit.error());
}

int report_failure(Terminal& terminal, const Failure& failure) {
    return report_error(terminal, failure.error, failure.exit_code);
}

}  // namespace hamster::cli
