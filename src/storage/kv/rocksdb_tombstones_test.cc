// Counts the tombstones that scans step over, as RocksDB tells them.
#include <gtest/gtest.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/perf_context.h>
#include <unistd.h>

#include <atomic>
#include <filesystem>

#include "kv/rocksdb_store.h"
#include "runtime/sim/simulator.h"

namespace hamster::kv {
namespace {

struct SweptFiles final : rocksdb::FileSystemWrapper {
    SweptFiles() : FileSystemWrapper(Default()) {}
    [[nodiscard]] const char* Name() const override { return "SweptFiles"; }
    rocksdb::IOStatus GetFreeSpace(const std::string& /*path*/,
                                   const rocksdb::IOOptions& /*options*/, std::uint64_t* out,
                                   rocksdb::IODebugContext* /*context*/) override {
        *out = free_bytes;
        ++asked;
        return rocksdb::IOStatus::OK();
    }
    rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSWritableFile>* out,
                                      rocksdb::IODebugContext* context) override {
        if (name.ends_with(".sst") && ++tables > most_tables) {
            auto status = rocksdb::IOStatus::NoSpace("injected");
            status.SetRetryable(true);
            return status;
        }
        return target()->NewWritableFile(name, options, out, context);
    }
    std::atomic<std::uint64_t> free_bytes{1ULL << 40};
    std::atomic<int> asked{0};
    std::atomic<int> tables{0};  // that were begun
    std::atomic<int> most_tables{1'000'000};
};

class Tombstones : public testing::Test {
  public:
    ~Tombstones() override {
        store_.reset();
        std::filesystem::remove_all(dir_);
    }

  protected:
    Tombstones() { open(); }
    void open(Options options = {}) {
        store_.reset();
        std::filesystem::create_directories(dir_);
        store_ = open_rocksdb(&sim_.harness(), dir_, options, env_.get()).value();
    }
    static std::string key(int number) { return fmt::format("k{:06}", number); }
    void put(int first, int end) {
        const auto batch = store_->batch();
        for (int i = first; i < end; ++i) batch->put(key(i), std::to_string(i * 7919));
        ASSERT_TRUE(store_->write(*batch));
    }
    void erase(int first, int end) {
        const auto batch = store_->batch();
        for (int i = first; i < end; ++i) batch->erase(key(i));
        ASSERT_TRUE(store_->write(*batch));
    }
    static runtime::Task<void> flush_task(Store* store, bool* is_done) {
        const auto flushed = co_await store->flush();
        *is_done = flushed.has_value();
    }
    bool flush() {
        bool is_done = false;
        sim_.run(flush_task(store_.get(), &is_done));
        return is_done;
    }
    // The tombstones that a scan steps over. It must find so many rows.
    std::uint64_t scan(int rows, bool by_seeks = false) {
        rocksdb::get_perf_context()->Reset();
        const auto snapshot = store_->snapshot();
        const auto it = snapshot->iterate();
        for (it->seek(""); it->valid(); --rows) {
            by_seeks ? it->seek(std::string(it->key()) + "/") : it->next();
        }
        EXPECT_EQ(rows, 0);
        return rocksdb::get_perf_context()->internal_delete_skipped_count;
    }
    template <class Condition>
    static bool comes_true(Condition is_true) {
        for (int tries = 0; tries < 3000; ++tries) {
            if (is_true()) return true;
            ::usleep(20'000);
        }
        return false;
    }

    runtime::sim::Simulator sim_{1};
    const std::shared_ptr<SweptFiles> files_ = std::make_shared<SweptFiles>();
    const std::unique_ptr<rocksdb::Env> env_ = rocksdb::NewCompositeEnv(files_);
    const std::string dir_ =
        fmt::format("{}/hamster-tombstones-{}", testing::TempDir(), ::getpid());
    std::unique_ptr<Store> store_;
};

TEST_F(Tombstones, GoFromAllLevelsOfAStoreThatWasOpenedWithThem) {
    Options small;
    small.write_buffer_bytes = 64 << 10;
    open(small);
    for (int i = 0; i < 40'000; i += 2000) put(i, i + 2000);
    ASSERT_TRUE(flush());
    {
        const auto keeps_them = store_->snapshot();
        erase(10'000, 19'000);
        ASSERT_TRUE(flush());
    }
    open(small);
    EXPECT_TRUE(comes_true([&] { return scan(31'000) == 0; }));
}

TEST_F(Tombstones, GoFromBetweenRows) {
    for (const bool by_seeks : {false, true}) {
        open();
        put(0, 9000);
        ASSERT_TRUE(flush());
        for (int i = 0; i < 9000; i += 100) erase(i, i + 99);
        EXPECT_EQ(scan(90, by_seeks), 8910U);
        EXPECT_TRUE(comes_true([&] { return scan(90, by_seeks) == 0; }));
    }
}

TEST_F(Tombstones, GoBeforeAnybodyScans) {
    put(0, 25'002);
    ASSERT_TRUE(flush());
    const std::uint64_t bytes = store_->disk_bytes();
    erase(1, 25'001);
    ASSERT_TRUE(comes_true([&] { return store_->disk_bytes() < bytes / 10; }));
    EXPECT_EQ(scan(2), 0U);
}

TEST_F(Tombstones, GoAfterTheSnapshotThatNeedsTheRows) {
    put(0, 9000);
    auto before = store_->snapshot();
    erase(0, 9000);
    ASSERT_TRUE(comes_true([&] { return scan(0) == 9000 && files_->tables > 1; }));
    EXPECT_EQ(before->get(key(1)).value(), "7919");
    before.reset();
    EXPECT_TRUE(comes_true([&] { return scan(0) == 0; }));
}

TEST_F(Tombstones, StayOnADiskThatIsNearlyFull) {
    files_->free_bytes = 100 << 20;
    files_->asked = 0;
    erase(0, 9000);
    ASSERT_TRUE(comes_true([&] { return scan(0) == 9000 && files_->asked > 1; }));
    EXPECT_EQ(files_->tables, 0);
}

// The first table of a sweep is that of the flush, the second that of the compaction.
TEST_F(Tombstones, ASweepWithoutSpaceHoldsUpNeitherClosingNorWrites) {
    for (int round = 0; round < 4; ++round) {
        put(0, 9001);
        ASSERT_TRUE(flush());
        erase(0, 9000);
        files_->most_tables = files_->tables + round % 2;
        ASSERT_TRUE(
            comes_true([&] { return scan(1) > 0 && files_->tables > files_->most_tables; }));
        if (round < 2) store_.reset();
        files_->most_tables = 1'000'000;
        if (store_) {
            ASSERT_TRUE(comes_true([&] { return flush(); }));
            put(0, 1);
            ASSERT_TRUE(flush());
        }
        open();
    }
}

TEST_F(Tombstones, AStoreClosesAtAnyMomentOfASweep) {
    for (unsigned round = 0; round < 12; ++round) {
        put(0, 8000);
        ASSERT_TRUE(flush());
        erase(0, 7000);
        for (int i = 0; i < 3; ++i) scan(1000);
        ::usleep(round * round * 300);
        open();
        EXPECT_TRUE(store_->get(key(7000)).value());
    }
}

}  // namespace
}  // namespace hamster::kv
