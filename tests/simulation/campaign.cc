#include "campaign.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <iomanip>
#include <sstream>
#include <utility>

#include "base/assert.h"
#include "hooks.h"

namespace hamster::simulation {

namespace {

// For a seed that hangs without computing. Long, since on a busy machine a sound one waits too.
constexpr unsigned kMostWallSeconds = 3600;
constexpr int kExitOfBrokenChild = 3;

std::string encode(const RunResult& result) {
    const Violation violation = result.violation.value_or(Violation{});
    std::ostringstream out;
    out << result.trace_hash << ' ' << result.simulated_us << ' ' << result.requests << ' '
        << std::quoted(violation.invariant) << ' ' << std::quoted(violation.account);
    for (const std::string& point : result.points) out << ' ' << std::quoted(point);
    return out.str();
}

RunResult decode(const std::string& text) {
    RunResult result;
    Violation violation;
    std::istringstream in(text);
    in >> result.trace_hash >> result.simulated_us >> result.requests >>
        std::quoted(violation.invariant) >> std::quoted(violation.account);
    HAMSTER_ASSERT(!in.fail(), text);
    if (!violation.invariant.empty()) result.violation = std::move(violation);
    for (std::string point; in >> std::quoted(point);) result.points.insert(point);
    return result;
}

[[noreturn]] void be_child(const Trial& trial, int most_cpu_s, int fd) {
    itimerval cpu_limit{};
    cpu_limit.it_value.tv_sec = most_cpu_s;
    const bool is_set_up =
        ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 &&
        ::setitimer(ITIMER_VIRTUAL, &cpu_limit, nullptr) == 0 &&
        // A planted bug is expected to trip assertions, and their reports would only confuse.
        (trial.bug == base::Bug::kNone || std::freopen("/dev/null", "w", stderr) != nullptr);
    if (!is_set_up) ::_exit(kExitOfBrokenChild);
    ::alarm(kMostWallSeconds);
    const std::string text = encode(run_trial(trial, false));
    for (std::size_t at = 0; at < text.size();) {
        const ssize_t written = ::write(fd, text.data() + at, text.size() - at);
        if (written <= 0) ::_exit(kExitOfBrokenChild);
        at += static_cast<std::size_t>(written);
    }
    ::_exit(0);
}

Violation cause_of_death(int status) {
    const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    if (signal == SIGVTALRM) return {"I10", "the seed computes without end"};
    if (signal == SIGALRM) return {"I10", "the seed hangs in real time"};
    return {"assert", fmt::format("the process died with status {}", status)};
}

struct Child {
    Trial trial;
    pid_t pid = 0;
    int fd = -1;
    std::string output{};
};

Child start_child(const Trial& trial, int most_cpu_s) {
    std::array<int, 2> ends{};
    const int piped = ::pipe(ends.data());
    HAMSTER_ASSERT(piped == 0, errno);
    std::fflush(nullptr);
    const pid_t pid = ::fork();
    HAMSTER_ASSERT(pid >= 0, errno);
    if (pid == 0) be_child(trial, most_cpu_s, ends[1]);
    ::close(ends[1]);
    return {.trial = trial, .pid = pid, .fd = ends[0]};
}

// False at the end of its output.
bool read_from(Child* child) {
    std::array<char, 4096> buffer{};
    const ssize_t got = ::read(child->fd, buffer.data(), buffer.size());
    if (got > 0) child->output.append(buffer.data(), static_cast<std::size_t>(got));
    return got > 0;
}

TrialResult reap(const Child& child) {
    ::close(child.fd);
    int status = 0;
    rusage usage{};
    const pid_t ended = ::wait4(child.pid, &status, 0, &usage);
    HAMSTER_ASSERT(ended == child.pid, errno);
    const auto seconds = [](timeval time) {
        return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    TrialResult outcome{child.trial, {}, seconds(usage.ru_utime) + seconds(usage.ru_stime)};
    if (status == 0) {
        outcome.result = decode(child.output);
    } else {
        outcome.result.violation = cause_of_death(status);
    }
    return outcome;
}

}  // namespace

RunResult run_trial(const Trial& trial, bool verbose) {
    plant(trial.bug);
    RunResult result = trial.scenario(trial.seed, verbose);
    result.points.merge(take_reached_points());
    if (result.violation || !trial.is_repeated) return result;
    const std::uint64_t second_hash = trial.scenario(trial.seed, false).trace_hash;
    if (second_hash != result.trace_hash) {
        result.violation = Violation{
            "I14", fmt::format("trace hash {:016x}, then {:016x}", result.trace_hash, second_hash)};
    }
    return result;
}

void Campaign::run(const std::function<std::optional<Trial>()>& next,
                   const std::function<void(TrialResult)>& take) const {
    std::vector<Child> children;
    for (;;) {
        while (std::cmp_less(children.size(), jobs)) {
            const auto trial = next();
            if (!trial) break;
            children.push_back(start_child(*trial, most_cpu_s));
        }
        if (children.empty()) return;
        std::vector<pollfd> fds;
        fds.reserve(children.size());
        for (const Child& child : children) fds.push_back({child.fd, POLLIN, 0});
        (void)::poll(fds.data(), fds.size(), -1);
        for (std::size_t i = fds.size(); i-- > 0;) {
            if (fds[i].revents == 0 || read_from(&children[i])) continue;
            TrialResult outcome = reap(children[i]);
            children.erase(children.begin() + static_cast<std::ptrdiff_t>(i));
            take(std::move(outcome));
        }
    }
}

}  // namespace hamster::simulation
