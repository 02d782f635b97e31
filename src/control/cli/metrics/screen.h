// Full-screen terminal output for `hamster top`: it switches to the alternate screen, draws frames,
// and waits for keys. While a Screen exists, the signals that end or suspend a process are
// delivered as events instead, so that the terminal is always restored. Create it before any
// thread, because threads inherit the signal mask.
#pragma once

#include <termios.h>

#include <chrono>
#include <csignal>
#include <cstdint>
#include <vector>

#include "cli/metrics/overview_text.h"
#include "cli/terminal.h"

namespace hamster::cli {

// Returns the size of standard output. If that is no terminal, it has a usual width and any height.
Canvas canvas_of(const Terminal& terminal);

class Screen {
  public:
    // Whether standard input and output are a terminal that can move its cursor.
    static bool is_possible(const Terminal& terminal);

    explicit Screen(Terminal* terminal);
    Screen(const Screen&) = delete;
    Screen& operator=(const Screen&) = delete;
    ~Screen();

    // What does not fit is cut off.
    void draw(const std::vector<FrameLine>& lines);
    enum class Event : std::uint8_t { kNone, kRedraw, kQuit };
    // Returns early when a key is pressed or a signal comes.
    Event wait(std::chrono::milliseconds at_most);
    // Restores the terminal. Idempotent.
    void leave();

  private:
    void enter();
    Event take_signal();

    Terminal* terminal_;
    termios modes_before_{};
    sigset_t blocked_before_{};
    int signals_ = -1;  // a signalfd
    bool is_entered_ = false;
};

}  // namespace hamster::cli
