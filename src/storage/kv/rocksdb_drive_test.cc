// RocksDB on a drive that hangs, is cut off, or loses its path.
#include <fcntl.h>
#include <sys/resource.h>

#include "kv/cold_reads.h"
#include "kv/store.h"
#include "runtime/cut_off.h"
#include "runtime/prng.h"
#include "runtime/real/shortage.h"
#include "runtime/testing/loops.h"
#include "runtime/testing/stuck_drive.h"

namespace hamster::kv {
namespace {

using runtime::Task;
namespace real = runtime::real;
using runtime::real::Loops;

struct StoreOnDrive {
    Task<void> open_drive(Loops* loops, std::string path, bool is_guarded = true) {
        store.reset();
        drive = (co_await loops->drives().open(path, true)).value();
        if (is_guarded) drive->guard(std::chrono::hours(1));
        world = std::make_unique<runtime::World>(world_on(loops->control(), drive.get()));
    }
    Task<Result<void>> open_store() {
        const Options small{.write_buffer_bytes = 64 << 10};
        CO_TRY_ASSIGN(store, co_await kv::open(world.get(), "kv", small));
        co_return Result<void>();
    }
    [[nodiscard]] Result<void> put(int round) const {
        const auto batch = store->batch();
        for (int i = 0; i < 500; ++i) batch->put(std::to_string(i), std::to_string(round));
        return store->write(*batch);
    }
    Task<Result<void>> save(int round) const {
        CO_TRY(put(round));
        co_return co_await store->flush();
    }

    std::shared_ptr<runtime::Drive> drive;
    std::unique_ptr<runtime::World> world;
    std::unique_ptr<Store> store;
};

void on_real_drives(Task<void> (*test)(Loops*, std::string)) {
    const runtime::real::TempDir dir;
    const auto loops = runtime::real::make_loops("");
    run_main(*loops, test(loops.get(), dir.path()));
}

TEST(RocksOnDrive, WritesNothingToWhatTakesOverItsPath) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        StoreOnDrive one;
        co_await one.open_drive(loops, dir + "/a", false);
        real::expect_ok(co_await one.open_store());
        std::filesystem::rename(dir + "/a", dir + "/b");
        std::filesystem::create_directories(dir + "/a/kv");
        for (int round = 0; round < 10; ++round) {
            if (round == 5) one.drive->guard(std::chrono::hours(1));
            real::expect_ok(co_await one.save(round));
        }
        real::expect_ok(co_await one.store->verify());
        EXPECT_TRUE(std::filesystem::is_empty(dir + "/a/kv"));
        co_await one.open_drive(loops, dir + "/b");
        real::expect_ok(co_await one.open_store());
        EXPECT_EQ(one.store->get("7").value(), "9");
    });
}

TEST(RocksOnDrive, AFlushWaitsForADescriptor) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        StoreOnDrive one;
        co_await one.open_drive(loops, dir + "/a");
        real::expect_ok(co_await one.open_store());
        rlimit usual{};
        EXPECT_EQ(::getrlimit(RLIMIT_NOFILE, &usual), 0);
        const rlimit none{0, usual.rlim_max};
        EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
        while (!one.store->is_behind() && one.put(1)) continue;
        while (!real::has_had_shortage(std::chrono::hours(1)) && one.store->is_behind())
            co_await loops->control().clock.sleep(std::chrono::milliseconds(1));
        EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &usual), 0);
        real::expect_ok(co_await one.store->flush());
        EXPECT_EQ(one.store->get("7").value(), "1");
        EXPECT_EQ(one.drive->why_cut_off(), "");
    });
}

TEST(RocksOnDrive, AStuckOneHoldsUpNoOtherAndIsNotDamaged) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        StoreOnDrive one;
        StoreOnDrive other;
        co_await one.open_drive(loops, dir + "/a");
        co_await other.open_drive(loops, dir + "/b");
        real::expect_ok(co_await one.open_store());
        real::expect_ok(co_await other.open_store());
        real::expect_ok(co_await one.save(1));
        auto before = one.store->snapshot();
        const runtime::real::StuckDrive stuck(*one.drive);
        EXPECT_EQ(one.store->peek("7").error().code, Code::kUnavailable);
        while (!one.store->is_behind()) real::expect_ok(one.put(2));
        EXPECT_EQ(one.store->peek("7").value(), "2");
        real::expect_ok(co_await other.save(1));
        one.drive->guard(std::chrono::milliseconds(50));
        const auto flushed = co_await one.store->flush();
        EXPECT_EQ(flushed.error().code, Code::kIo);
        EXPECT_EQ(before->get("7").error().code, Code::kIo);
        EXPECT_TRUE(runtime::is_cut_off_error(before->get("7").error()));
        EXPECT_FALSE(one.store->is_damaged());
        before.reset();
        one.store.reset();
    });
}

TEST(RocksOnDrive, AColdReadDoesNotWaitAndLeavesNoTrace) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        StoreOnDrive one;
        co_await one.open_drive(loops, dir + "/a");
        real::expect_ok(co_await one.open_store());
        real::expect_ok(co_await one.save(1));
        const auto rows = one.store->snapshot();
        const runtime::real::StuckDrive stuck(*one.drive);
        for (int i = 0; i < 3; ++i) {  // a row is cached at its second read
            const NonBlockingReads attempt;
            EXPECT_EQ(rows->get("7").error().code, Code::kUnavailable);
            EXPECT_TRUE(attempt.was_cold());
        }
        {
            const NonBlockingReads attempt;
            const auto it = rows->iterate();
            it->seek("");
            EXPECT_FALSE(it->valid());
            EXPECT_EQ(it->status().error().code, Code::kUnavailable);
        }
        EXPECT_FALSE(one.store->is_damaged());
        one.drive->cut_off("the test is over");
    });
}

// Blocks of filters, indexes and rows, and whole tables, are refused in every mix.
TEST(RocksOnDrive, ReadsAreRightWhateverIsCold) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        constexpr std::uint64_t kRows = 20'000;
        const auto key = [](std::uint64_t i) { return fmt::format("{:08}", i); };
        StoreOnDrive one;
        co_await one.open_drive(loops, dir + "/a");
        const Options tiny{
            .cache_bytes = 256 << 10, .write_buffer_bytes = 64 << 10, .open_tables = 20};
        auto opened = co_await kv::open(one.world.get(), "kv", tiny);
        one.store = std::move(opened).value();
        for (std::uint64_t round = 0; round < 10; ++round) {
            const auto batch = one.store->batch();
            for (std::uint64_t i = round; i < kRows; i += 10) batch->put(key(i), key(i) + key(i));
            real::expect_ok(one.store->write(*batch));
            real::expect_ok(co_await one.store->flush());
        }
        const auto rows = one.store->snapshot();
        runtime::Prng random(1);
        int runs = 0;
        for (int i = 0; i < 300; ++i) {
            const std::uint64_t first = random.below(kRows - 200);
            const auto count = [&] {
                ++runs;
                int found = i % 2 == 0 || rows->get(key(first)).value_or(std::nullopt) ? 1 : 0;
                const auto it = rows->iterate_below(key(first + 100));
                for (it->seek(key(first)); it->valid(); it->next()) ++found;
                return found;
            };
            const int found = co_await kv::read(&loops->control().pool, count);
            EXPECT_EQ(found, 101);
        }
        EXPECT_GT(runs, 300);
        EXPECT_LT(runs, 600);
        EXPECT_FALSE(one.store->is_damaged());
    });
}

TEST(RocksOnDrive, OneThatIsStuckAtItsLockHoldsUpNoOther) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        StoreOnDrive one;
        StoreOnDrive other;
        co_await one.open_drive(loops, dir + "/a");
        co_await other.open_drive(loops, dir + "/b");
        std::filesystem::create_directories(dir + "/a/kv");
        // While this lease lasts, opening the file waits.
        const real::Fd leased(::open((dir + "/a/kv/LOCK").c_str(), O_RDONLY | O_CREAT, 0600));
        if (::fcntl(leased.get(), F_SETLEASE, F_RDLCK) != 0) co_return;
        EXPECT_EQ(::fcntl(leased.get(), F_SETOWN, 0), 0);  // no signal
        one.drive->guard(std::chrono::seconds(1));
        const auto stuck = co_await one.open_store();
        EXPECT_FALSE(stuck);
        other.drive->guard(std::chrono::seconds(30));  // the kernel ends a lease after 45
        real::expect_ok(co_await other.open_store());
    });
}

TEST(RocksOnDrive, APeekNeverDeniesARow) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        StoreOnDrive one;
        co_await one.open_drive(loops, dir);
        real::expect_ok(co_await one.open_store());
        for (int round = 0; round < 12; ++round) {
            one.store->resize_cache(round % 3 == 0 ? 0 : 1 << 20);
            real::expect_ok(co_await one.save(round));
            for (int i = 0; i < 500; ++i) {
                const auto seen = one.store->peek(std::to_string(i));
                EXPECT_EQ(seen ? *seen : one.store->get(std::to_string(i)).value(),
                          std::to_string(round));
            }
        }
    });
}

TEST(RocksOnDrive, ACutOffAtAnyMomentLosesNothingFlushed) {
    on_real_drives([](Loops* loops, std::string dir) -> Task<void> {
        int saved = 0;
        for (unsigned turn = 0; turn < 60; ++turn) {
            StoreOnDrive one;
            co_await one.open_drive(loops, dir);
            while (!one.drive->disk().lock("lock")) ::usleep(1000);
            const auto cutter = std::async(std::launch::async, [drive = one.drive, turn] {
                ::usleep(turn * turn * 20);
                drive->cut_off("test");
            });
            auto done = co_await one.open_store();
            while (done) {
                done = co_await one.save(saved + 1);
                if (done) ++saved;
            }
            EXPECT_EQ(done.error().code, Code::kIo) << done.error().context;
        }
        StoreOnDrive last;
        co_await last.open_drive(loops, dir);
        while (!last.drive->disk().lock("lock")) ::usleep(1000);
        real::expect_ok(co_await last.open_store());
        EXPECT_GE(std::stoi(last.store->get("7").value().value_or("0")), saved);
    });
}

}  // namespace
}  // namespace hamster::kv
