#include "cli/repair/child_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <csignal>
#include <string_view>

#include "base/assert.h"
#include "base/log.h"
#include "cli/repair/interruption.h"

namespace hamster::cli {

namespace {

using runtime::real::Fd;

// Parent and child are the same program, so they agree on the numbers of codes and reasons.
Error error_in_message(const boost::json::object& message) {
    return {static_cast<Code>(message.at("code").as_int64()),
            std::string(message.at("error").as_string()),
            static_cast<Reason>(message.at("reason").as_int64())};
}

// An error may quote a path, which need not be UTF-8.
boost::json::object message_in_line(std::string_view line) {
    boost::json::parse_options options;
    options.allow_invalid_utf8 = true;
    boost::system::error_code error;
    boost::json::value message = boost::json::parse(line, error, {}, options);
    HAMSTER_ASSERT(message.is_object());
    return std::move(message.get_object());
}

}  // namespace

void ParentPipe::send(const boost::json::object& message) const {
    const std::string line = boost::json::serialize(message) + "\n";
    for (std::string_view rest = line; !rest.empty();) {
        const ssize_t written =
            runtime::real::retry([&] { return ::write(pipe_.get(), rest.data(), rest.size()); });
        if (written <= 0) return;  // The parent has ended.
        rest.remove_prefix(static_cast<std::size_t>(written));
    }
}

void ParentPipe::send_error(const Error& error) const {
    send({{"error", error.context},
          {"code", static_cast<int>(error.code)},
          {"reason", static_cast<int>(error.reason)}});
}

Result<ChildProcess> ChildProcess::start(const std::function<void(const ParentPipe&)>& work) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
        return runtime::real::os_error(errno, "a pipe to a child process");
    }
    Fd reading(ends[0]);
    Fd writing(ends[1]);
    // Signals wait until the child has dropped the parent's handlers, which would swallow them.
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &before);
    const pid_t pid = ::fork();
    const int fork_error = errno;
    if (pid == 0) {
        (void)::setsid();
        release_interruptions();
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    if (pid < 0) return runtime::real::os_error(fork_error, "starting a child process");
    if (pid > 0) return ChildProcess(pid, std::move(reading));
    reading = Fd();
    base::set_log_sink([](base::LogLevel, std::string_view, std::string_view) {});
    const ParentPipe parent(std::move(writing));
    // An exception must not unwind into the parent's code.
    [&]() noexcept { work(parent); }();
    ::_exit(0);
}

std::vector<boost::json::object> ChildProcess::receive(std::chrono::milliseconds time) {
    std::vector<boost::json::object> messages;
    for (int wait_ms = static_cast<int>(time.count()); pipe_; wait_ms = 0) {
        pollfd wanted{pipe_.get(), POLLIN, 0};
        if (::poll(&wanted, 1, wait_ms) <= 0) break;
        std::array<char, 4096> chunk{};
        const ssize_t got =
            runtime::real::retry([&] { return ::read(pipe_.get(), chunk.data(), chunk.size()); });
        if (got <= 0) {
            reap();
            break;
        }
        unread_.append(chunk.data(), static_cast<std::size_t>(got));
        for (std::size_t end = unread_.find('\n'); end != std::string::npos;
             end = unread_.find('\n')) {
            boost::json::object parsed = message_in_line(std::string_view(unread_).substr(0, end));
            unread_.erase(0, end + 1);
            if (parsed.contains("error")) {
                error_ = error_in_message(parsed);
            } else {
                messages.push_back(std::move(parsed));
            }
        }
    }
    return messages;
}

// The pipe closes only as the child exits, so this does not wait long.
void ChildProcess::reap() {
    pipe_ = Fd();
    int status = 0;
    (void)runtime::real::retry([&] { return ::waitpid(pid_, &status, 0); });
    if (error_ || !WIFSIGNALED(status)) return;
    error_ = Error{Code::kIo, fmt::format("the process that worked on the disks was ended by "
                                          "signal {}. `dmesg` may say why",
                                          WTERMSIG(status))};
}

void ChildProcess::terminate(std::chrono::seconds patience) {
    constexpr std::chrono::milliseconds kRound = std::chrono::seconds(1);
    if (!has_ended()) (void)::kill(pid_, SIGTERM);
    for (auto waited = std::chrono::milliseconds(0); !has_ended(); waited += kRound) {
        if (waited >= patience) (void)::kill(pid_, SIGKILL);
        (void)receive(kRound);
    }
}

}  // namespace hamster::cli
