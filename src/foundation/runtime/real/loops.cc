#include "runtime/real/loops.h"

#include <sys/random.h>
#include <sys/stat.h>

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <map>
#include <optional>
#include <thread>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "runtime/real/cgroup.h"
#include "runtime/real/disk.h"
#include "runtime/real/drives/drives.h"
#include "runtime/real/network.h"
#include "runtime/real/pool.h"
#include "runtime/real/shortage.h"
#include "runtime/real/socket.h"
#include "runtime/real/text_file.h"
#include "runtime/real/time_mixed_random.h"
#include "runtime/waiter.h"

namespace hamster::runtime::real {

namespace {

// Longer sleeps than this are cut: the timer's own clock would overflow.
constexpr Micros kLongestSleep = std::chrono::hours(24 * 365);

// A time namespace shifts the monotonic clock within one boot, so its offsets are part of the name.
std::string read_boot_id() {
    constexpr std::size_t kMaxBytes = 256;
    const auto id = read_raw_file("/proc/sys/kernel/random/boot_id", kMaxBytes);
    if (!id || id->empty()) return {};
    return *id + read_raw_file("/proc/self/timens_offsets", kMaxBytes).value_or("");
}

class RealTimer final : public Timer, public std::enable_shared_from_this<RealTimer> {
  public:
    RealTimer(asio::io_context& context, Executor loop, Micros duration)
        : loop_(std::move(loop)), timer_(context, duration) {}
    Task<void> wait() override {
        if (!has_ended_) co_await timer_.async_wait(kAwait);
    }
    void end() override {
        asio::post(loop_, [weak = weak_from_this()] {
            const auto self = weak.lock();
            if (self == nullptr) return;
            self->has_ended_ = true;
            self->timer_.cancel();
        });
    }

  private:
    Executor loop_;
    asio::steady_timer timer_;
    bool has_ended_ = false;
};

class RealClock final : public Clock {
  public:
    explicit RealClock(asio::io_context& loop) : loop_(loop) {}
    Time now() override { return steady_now(); }
    std::uint64_t unix_ms() override {
        const auto now = std::chrono::system_clock::now().time_since_epoch();
        return static_cast<std::uint64_t>(
            std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
    }
    Uptime uptime() override {
        static const std::string boot_id = read_boot_id();
        return {boot_id, static_cast<std::uint64_t>(steady_now().us / 1000)};
    }
    Task<void> sleep(Micros duration) override {
        if (duration <= Micros(0)) {  // the caller may be of another loop: this one may be busy
            const auto own = co_await asio::this_coro::executor;
            co_await asio::post(own, kAwait);
            co_return;
        }
        asio::steady_timer timer(loop_, std::min(duration, kLongestSleep));
        co_await timer.async_wait(kAwait);
    }
    std::shared_ptr<Timer> timer(Executor loop, Micros duration) override {
        return std::make_shared<RealTimer>(loop_, std::move(loop),
                                           std::min(duration, kLongestSleep));
    }

  private:
    asio::io_context& loop_;
};

std::uint64_t system_seed() {
    std::uint64_t seed = 0;
    const ssize_t n = ::getrandom(&seed, sizeof(seed), 0);
    HAMSTER_ASSERT(n == sizeof(seed), n);
    return seed;
}

// A client has no data directory; whoever touches the disk then has a bug.
class NoDisk final : public Disk {
  public:
    Task<Result<std::unique_ptr<File>>> open(std::string, Mode) override { none(); }
    Task<Result<void>> remove(std::string) override { none(); }
    Task<Result<void>> rename(std::string, std::string) override { none(); }
    Task<Result<void>> make_dir(std::string) override { none(); }
    Task<Result<void>> sync_dir(std::string) override { none(); }
    Task<Result<std::vector<std::string>>> list(std::string) override { none(); }
    Task<Result<Inode>> inode(std::string) override { none(); }
    Task<Result<void>> set_tag(std::string, std::string) override { none(); }
    Result<void> lock(std::string) override { none(); }
    Result<DiskSpace> space() override { none(); }
    bool copies_on_write() override { none(); }
    Task<Result<void>> settle_space() override { none(); }
    std::uint64_t durable_writes() override { none(); }
    std::uint64_t errors() override { none(); }
    std::string real_path(std::string_view) override { none(); }

  private:
    [[noreturn]] static void none() {
        base::assertion_failed("a process without a data directory", __FILE__, __LINE__, "");
    }
};

using WorkGuard = asio::executor_work_guard<LoopExecutor>;

struct Loop {
    Loop(Disk& disk, BlockingPool& pool)
        : guard(context.get_executor()),
          clock(context),
          random(system_seed()),
          network(make_network(context)),
          world{Executor(context.get_executor()), clock, random, disk, *network, pool} {}

    static Result<std::unique_ptr<Loop>> make(Disk& disk, BlockingPool& pool) {
        try {
            auto loop = std::make_unique<Loop>(disk, pool);
            // Asio opens a loop's descriptors with its first timer or socket, and throws if it
            // cannot.
            const asio::steady_timer first(loop->context);
            return loop;
        } catch (const boost::system::system_error& error) {
            return fail(
                Code::kUnavailable,
                fmt::format("an event loop cannot be made: {}. Allow more open files with {}",
                            error.code().message(), kHowToRaiseDescriptors));
        }
    }
    static Result<std::unique_ptr<Loop>> start(Disk& disk, BlockingPool& pool,
                                               const std::string& name) {
        TRY_ASSIGN(std::unique_ptr<Loop> loop, make(disk, pool));
        auto run = [self = loop.get()] {
            WaiterRegistry::current() = &self->registry;
            self->context.run();
        };
        TRY_ASSIGN(loop->thread, start_thread(name, run));
        return loop;
    }

    // Tracks the coroutines that are suspended on this loop. One that waits on a list inside its
    // own frame has no other owner, and would otherwise outlive the loop.
    WaiterRegistry registry;
    asio::io_context context{1};
    WorkGuard guard;
    RealClock clock;
    TimeMixedRandom random;
    std::unique_ptr<Network> network;
    World world;
    std::thread thread;  // none for the control loop
};

class RealLoops final : public Loops {
  public:
    RealLoops(std::unique_ptr<ThreadPool> pool, std::unique_ptr<ThreadPool> bulk,
              std::unique_ptr<Disk> disk, std::unique_ptr<Loop> control)
        : pool_(std::move(pool)),
          bulk_(std::move(bulk)),
          disk_(std::move(disk)),
          control_(std::move(control)) {}
    RealLoops(const RealLoops&) = delete;
    RealLoops& operator=(const RealLoops&) = delete;
    ~RealLoops() override;

    World& control() override { return control_->world; }
    Drives& drives() override { return *drives_; }
    std::vector<World*> io() override {
        std::vector<World*> worlds;
        worlds.reserve(io_.size());
        for (const auto& loop : io_) {
            worlds.push_back(&loop->world);
        }
        return worlds;
    }
    World& worker(const std::string& name) override {
        if (const auto found = workers_.find(name); found != workers_.end())
            return found->second->world;
        auto loop = Loop::start(*disk_, *pool_, name);
        if (loop) return workers_.emplace(name, std::move(*loop)).first->second->world;
        LOG_WARN("runtime", "the control loop does the work of '{}', because {}", name,
                 loop.error().context);
        return control();
    }
    Result<void> start_io_loops(std::size_t count);
    int run(Task<int> main, std::function<void(int)> on_signal) override;

  private:
    // All loops but the control loop.
    [[nodiscard]] std::vector<Loop*> with_threads() const;
    void wait_signal();
    void stop();

    std::unique_ptr<ThreadPool> pool_;
    std::unique_ptr<ThreadPool> bulk_;  // for the disk's large writes; null without a disk
    std::unique_ptr<LinuxDrives> drives_ = LinuxDrives::create(pool_.get());
    std::unique_ptr<Disk> disk_;
    std::unique_ptr<Loop> control_;
    std::vector<std::unique_ptr<Loop>> io_;
    std::map<std::string, std::unique_ptr<Loop>> workers_;
    std::optional<asio::signal_set> signals_;
    std::function<void(int)> on_signal_;
    bool ran_ = false;
};

RealLoops::~RealLoops() {
    stop();
    // Frames that are still suspended die with their loop, without leaving their gates.
    const bool before = std::exchange(WaiterRegistry::abandoning(), true);
    signals_.reset();
    for (Loop* const loop : with_threads()) loop->registry.abandon_all();
    control_->registry.abandon_all();
    workers_.clear();
    io_.clear();
    control_.reset();
    WaiterRegistry::abandoning() = before;
}

std::vector<Loop*> RealLoops::with_threads() const {
    std::vector<Loop*> loops;
    loops.reserve(io_.size() + workers_.size());
    for (const auto& loop : io_) loops.push_back(loop.get());
    for (const auto& [name, loop] : workers_) loops.push_back(loop.get());
    return loops;
}

void RealLoops::stop() {
    for (Loop* const loop : with_threads()) loop->context.stop();
    for (Loop* const loop : with_threads()) {
        if (loop->thread.joinable()) loop->thread.join();
    }
    drives_->stop();
    pool_->stop();
    if (bulk_) bulk_->stop();
}

Result<void> RealLoops::start_io_loops(std::size_t count) {
    while (io_.size() < count) {
        TRY_ASSIGN(auto loop, Loop::start(*disk_, *pool_, fmt::format("io-{}", io_.size())));
        io_.push_back(std::move(loop));
    }
    return {};
}

void RealLoops::wait_signal() {
    signals_->async_wait([this](const ErrorCode& error, int signal) {
        if (error) return;
        on_signal_(signal);
        wait_signal();
    });
}

int RealLoops::run(Task<int> main, std::function<void(int)> on_signal) {
    HAMSTER_ASSERT(!std::exchange(ran_, true));
    // Writing to a connection that is gone is an error of that connection.
    std::signal(SIGPIPE, SIG_IGN);
    on_signal_ = std::move(on_signal);
    if (on_signal_) {
        signals_.emplace(control_->context, SIGTERM, SIGINT, SIGHUP);
        wait_signal();
    }
    int exit_code = 0;
    asio::co_spawn(control_->world.executor, std::move(main),
                   [&](std::exception_ptr error, int code) {
                       if (error != nullptr) {
                           std::fprintf(stderr, "hamster: the main task ended with an exception\n");
                           std::abort();
                       }
                       exit_code = code;
                       control_->context.stop();
                   });
    auto* const before = std::exchange(WaiterRegistry::current(), &control_->registry);
    control_->context.run();
    WaiterRegistry::current() = before;
    stop();
    return exit_code;
}

}  // namespace

Result<std::unique_ptr<Loops>> Loops::create(Options options) {
    const std::size_t cores = usable_cores();
    if (options.io_loops == 0) options.io_loops = cores;
    if (options.pool_threads == 0) options.pool_threads = 4 + 2 * cores;
    // A disk that hangs takes every thread that may wait. The status must still be answered.
    const std::size_t computing = std::min(cores, options.pool_threads);
    auto pool = std::make_unique<ThreadPool>(options.pool_threads + computing, computing,
                                             options.pool_threads);
    TRY(pool->started());
    std::unique_ptr<Disk> disk = std::make_unique<NoDisk>();
    std::unique_ptr<ThreadPool> bulk;
    if (!options.data_dir.empty()) {
        // Enough to keep a disk busy. More would only stand in its queue, in front of small writes.
        bulk = std::make_unique<ThreadPool>(cores + 1, 1);
        TRY(bulk->started());
        // The umask sets the mode of the files that RocksDB creates.
        ::umask(S_IRWXG | S_IRWXO);
        TRY_ASSIGN(disk,
                   open_disk(options.data_dir, options.create_data_dir, pool.get(), bulk.get()));
    }
    TRY_ASSIGN(auto control, Loop::make(*disk, *pool));
    auto loops = std::make_unique<RealLoops>(std::move(pool), std::move(bulk), std::move(disk),
                                             std::move(control));
    TRY(loops->start_io_loops(options.io_loops));
    return loops;
}

}  // namespace hamster::runtime::real
