#include "cli/repair/interruption.h"

#include <poll.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <string_view>

#include "cli/terminal.h"

namespace hamster::cli {

namespace {

std::atomic<bool> g_is_interrupted{false};
std::atomic<bool> g_outlasts_interruptions{false};

void note_interruption(int /*signal*/) {
    if (!g_is_interrupted.exchange(true)) return;
    if (!g_outlasts_interruptions) ::_exit(kExitFailed);
    constexpr std::string_view kWhy = "\nhamster: the service has to be started again first\n";
    const int error_before = errno;
    [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, kWhy.data(), kWhy.size());
    errno = error_before;
}

// SA_RESTART is left out, so that a prompt does not go on waiting for its answer.
void handle_interruptions_with(void (*handler)(int)) {
    struct sigaction action{};
    action.sa_handler = handler;
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
        struct sigaction before{};
        (void)::sigaction(number, nullptr, &before);
        // Under nohup, the command is meant to outlive its terminal.
        if (number == SIGHUP && before.sa_handler == SIG_IGN) continue;
        (void)::sigaction(number, &action, nullptr);
    }
}

}  // namespace

void catch_interruptions() {
    handle_interruptions_with(note_interruption);
    // A reader that has gone, like `head`, must not end the command while the node is stopped.
    (void)std::signal(SIGPIPE, SIG_IGN);
}

void release_interruptions() { handle_interruptions_with(SIG_DFL); }

void outlast_interruptions(bool is_on) { g_outlasts_interruptions = is_on; }

bool is_interrupted() { return g_is_interrupted; }

bool sleep_unless_interrupted(std::chrono::milliseconds time) {
    if (!is_interrupted()) (void)::poll(nullptr, 0, static_cast<int>(time.count()));
    return !is_interrupted();
}

}  // namespace hamster::cli
