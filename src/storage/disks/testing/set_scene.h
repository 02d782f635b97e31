// A simulated machine with a set of disks, and a user of it that writes a log, a vote and a secret.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/file_checksum.h"
#include "disks/disk_set.h"
#include "proto/cluster.pb.h"
#include "runtime/sim/volume.h"
#include "wal/wal.h"

namespace hamster::disks::testing {

using namespace std::chrono_literals;
using runtime::Task;

inline std::string path_of(std::uint32_t number) { return fmt::format("/mnt/d{}", number); }

inline Task<bool> has_its_sum(runtime::Disk* disk, std::string path) {
    const auto text = co_await runtime::read_file(disk, std::move(path), 1 << 20);
    co_return text&& base::verify_and_strip_checksum(*text);
}

template <class T>
std::string error_of(const Result<T>& result) {
    return result ? "" : result.error().context;
}

struct SetScene {
    SetScene(std::uint64_t seed, std::uint32_t disks) : sim(seed), machine(sim.machine("m")) {
        for (std::uint32_t n = 1; n <= disks; ++n) {
            volume(n);
            options.paths.push_back(path_of(n));
        }
        options.may_make = true;
        options.is_whole_checkpoint = has_its_sum;
    }
    ~SetScene() { crash(); }

    runtime::sim::Volume& volume(std::uint32_t number) { return machine.volume(path_of(number)); }
    runtime::Disk* disk() { return &set->world()->disk; }
    Member member(std::uint32_t number) {
        const auto all = set->members();
        const auto found = std::ranges::find(all, number, &Member::number);
        return found == all.end() ? Member{} : *found;
    }
    // Their numbers, such as "13".
    std::string mirrors() {
        std::string out;
        for (const Member& one : set->members())
            out += one.is_mirror ? std::to_string(one.number) : "";
        return out;
    }
    void crash() {
        machine.disarm_crash();
        if (!machine.is_up()) return;
        machine.crash([this] {
            log.reset();
            set.reset();
        });
    }
    // The error; empty: none.
    template <class T>
    std::string run(Task<Result<T>> task) {
        std::optional<Result<T>> result;
        sim.run_on(machine, runtime::detail::store_result(&result, std::move(task)));
        return result ? error_of(*result) : "crashed";
    }
    // After a power cut. `cut_at`: there is another one at this I/O.
    std::string start(std::uint64_t cut_at = 0) {
        crash();
        machine.boot();
        if (cut_at > 0) machine.crash_at_io(cut_at, [this] { crash(); });
        return run(open());
    }

    Task<Result<void>> open() {
        CO_TRY_ASSIGN(set, co_await DiskSet::open(&machine.world(), &machine.drives(), options));
        auto format = co_await runtime::read_file(disk(), "hamster.format", 4096);
        if (!format) {
            const auto node = machine.world().random.id<base::NodeId>();
            std::string text = fmt::format("title\nformat: {}\nnode: {}\n", level, node.hex());
            text += fmt::format("checksum: {:016x}\n", base::xxh3_64(base::as_bytes(text)));
            CO_TRY(co_await runtime::write_file(disk(), "hamster.format", text));
            set->set_node(node);
        }
        co_return co_await open_log();
    }
    // Nothing that was acknowledged, or read at an earlier start, may be gone.
    Task<Result<void>> open_log() {
        const wal::Options small{.file_bytes = 6 * base::kBlock};
        CO_TRY_ASSIGN(log, co_await wal::Wal::open(set->world(), "meta/log", small, &metrics));
        if (log->next() <= logged) co_return fail(Code::kCorrupt, "the log went back");
        logged = log->next() - 1;
        for (auto& [path, value] : files) {
            const auto text = co_await runtime::read_file(disk(), path, 4096);
            const std::uint64_t found = base::parse_u64(text.value_or("0")).value_or(0);
            if (found != value && found != value + 1)
                co_return fail(Code::kCorrupt, path + " is wrong");
            value = found;
        }
        co_return Result<void>{};
    }
    Task<Result<void>> append(int count) {
        for (int i = 0; i < count; ++i) {
            CO_TRY_ASSIGN(logged, co_await log->append("entry"));
            CO_TRY(co_await log->drop_before(logged));
        }
        co_return Result<void>{};
    }
    Task<Result<void>> rewrite(int count) {
        for (int i = 0; i < count; ++i) {
            for (auto& [path, value] : files) {
                CO_TRY(co_await runtime::write_file(disk(), path, std::to_string(value + 1)));
                ++value;
            }
        }
        co_return Result<void>{};
    }
    Task<Result<void>> maintain() {
        co_await set->maintain();
        co_return Result<void>{};
    }
    // All at once.
    Task<Result<void>> work(int count = 1) {
        std::vector<Task<Result<void>>> tasks;
        tasks.push_back(append(5 * count));
        tasks.push_back(rewrite(count));
        tasks.push_back(maintain());
        const auto results = co_await runtime::when_all(std::move(tasks));
        for (const auto& result : results) {
            if (!result) co_return result;
        }
        co_return co_await maintain();
    }
    Task<Result<void>> reopen() {
        if (log) co_await log->stop();
        log.reset();
        CO_TRY(co_await set->reopen());
        co_return co_await open_log();
    }
    Task<Result<Member>> add(std::uint32_t number) {
        volume(number);
        NewDisk fresh;
        fresh.path = path_of(number);
        return set->add(fresh);
    }
    Task<Result<void>> put(std::string dir, std::string name, std::string content) {
        auto done = co_await disk()->make_dir(dir);
        if (done) done = co_await disk()->sync_dir("");
        if (done) done = co_await runtime::write_file(disk(), dir + "/" + name, std::move(content));
        co_return done;
    }

    runtime::sim::Simulator sim;
    runtime::sim::Machine& machine;
    SetOptions options;
    int level = 15;
    base::Metrics metrics;
    std::unique_ptr<DiskSet> set;
    std::unique_ptr<wal::Wal> log;
    std::uint64_t logged = 0;
    std::map<std::string, std::uint64_t> files{{"cluster.secret", 0}, {"meta/vote", 0}};
};

// One that has run for a while.
struct UsedScene : SetScene {
    UsedScene(std::uint64_t seed, std::uint32_t disks) : SetScene(seed, disks) {
        EXPECT_EQ(start(), "");
        EXPECT_EQ(run(work()), "");
    }
};

}  // namespace hamster::disks::testing
