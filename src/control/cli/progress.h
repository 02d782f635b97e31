// Lets a subcommand wait for long-running work in a node. It polls once a second and shows the
// progress on one line of standard error. The work continues in the node if the command is
// interrupted.
#pragma once

#include <unistd.h>

#include <chrono>
#include <functional>
#include <optional>
#include <ostream>
#include <string>
#include <thread>

#include "base/result.h"
#include "cli/remote/guarded_output.h"
#include "cli/terminal.h"

namespace hamster::cli {

inline constexpr auto kPollEvery = std::chrono::seconds(1);
inline constexpr int kMaxFailures = 60;  // polls in a row, to outlast a restart or an election

// One line, written over again on a terminal.
class ProgressLine {
  public:
    explicit ProgressLine(Terminal* terminal)
        : terminal_(terminal), is_terminal_(::isatty(STDERR_FILENO) == 1) {}
    void show(const std::string& text) {
        if (is_terminal_) {
            unguarded(terminal_->err) << "\r\x1b[K";
            terminal_->err << text << std::flush;
        } else if (text != shown_) {
            terminal_->err << text << "\n" << std::flush;
        }
        shown_ = text;
    }
    // Makes room for other output.
    void clear() {
        if (is_terminal_ && !shown_.empty()) show("");
    }
    [[nodiscard]] bool is_on_terminal() const { return is_terminal_; }
    void end() {
        if (is_terminal_ && !shown_.empty()) terminal_->err << "\n";
    }

  private:
    Terminal* terminal_;
    bool is_terminal_;
    std::string shown_;
};

// The result of one poll. Nullopt: the work is still running.
template <class Outcome>
using PollResult = Result<std::optional<Outcome>>;

// Polls until there is an outcome. Failed polls are retried up to kMaxFailures times, but kDenied
// ends the wait at once.
template <class Outcome>
Result<Outcome> watch(Terminal& terminal,
                      const std::function<PollResult<Outcome>(ProgressLine&)>& look) {
    ProgressLine line(&terminal);
    for (int failures = 0;;) {
        PollResult<Outcome> looked = look(line);
        if (!looked && looked.error().code == Code::kDenied) {
            line.end();
            return fail(looked.error(), "the work goes on, but cannot be watched");
        }
        failures = looked ? 0 : failures + 1;
        if ((looked && *looked) || failures == kMaxFailures) {
            line.end();
            TRY(looked);
            return std::move(**looked);
        }
        if (!looked) line.show("the cluster does not answer: " + looked.error().context);
        std::this_thread::sleep_for(kPollEvery);
    }
}

}  // namespace hamster::cli
