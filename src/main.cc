// The hamster binary.
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <string>
#include <vector>

#include "cli/run.h"

// jemalloc reads this before main. Freed memory goes back to the system within seconds, also when
// nobody allocates any more: by itself jemalloc only tidies up on later calls.
extern "C" {
extern const char* malloc_conf;
const char* malloc_conf = "background_thread:true,dirty_decay_ms:3000,muzzy_decay_ms:0";
}

namespace {
const char* environment(const char* name) {
    return std::getenv(name);  // NOLINT(concurrency-mt-unsafe): before any thread starts
}

// A reader that has gone, like `head`, wants no more: that is no loss.
bool has_lost_output() {
    if (std::cout.flush()) return false;
    struct stat out = {};
    return ::fstat(STDOUT_FILENO, &out) != 0 || !(S_ISFIFO(out.st_mode) || S_ISSOCK(out.st_mode));
}

// The first process of a container ignores every signal for which it has no handler.
void end_on_signals_as_first_process() {
    if (::getpid() != 1) return;
    for (const int number : {SIGTERM, SIGINT, SIGHUP})
        (void)std::signal(number, [](int caught) { ::_exit(128 + caught); });
}
}  // namespace

int main(int argc, char** argv) {
    end_on_signals_as_first_process();
    const std::vector<std::string> words(argv + 1, argv + argc);
    hamster::cli::Terminal terminal{std::cout, std::cerr, environment};
    terminal.default_config = "/etc/hamster/hamster.conf";
    for (char** one = environ; one != nullptr && *one != nullptr; ++one) {
        terminal.variables.emplace_back(*one, std::strcspn(*one, "="));
    }
    const int code = hamster::cli::run(words, terminal);
    // The exit code of a node tells how it has stopped.
    if ((!words.empty() && words[0] == "serve") || !has_lost_output()) return code;
    std::cerr << "hamster: the output could not be written completely. Is its disk full?\n";
    return code == hamster::cli::kExitOk ? hamster::cli::kExitFailed : code;
}
