// Tables that are laid out by hand: damage in each of their blocks, and what the manifest says.
#include "kv/rocksdb_files.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <rocksdb/file_system.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <map>

#include "base/assert.h"
#include "kv/rocksdb_drive.h"
#include "kv/rocksdb_formats.h"
#include "kv/rocksdb_options.h"
#include "kv/rocksdb_store.h"
#include "kv/table_scrub.h"
#include "runtime/prng.h"
#include "runtime/sim/simulator.h"

namespace hamster::kv::files_test {
namespace {

namespace fs = std::filesystem;

constexpr int kRows = 60;
constexpr std::size_t kFooterBytes = 53;
// With these sizes RocksDB finds nothing to compact in levels 5 and 6.
constexpr Options kRoomy{.write_buffer_bytes = 384 << 10};
// Each block is read from the disk, and most tables are opened only when they are needed.
constexpr Options kTight{.cache_bytes = 0, .write_buffer_bytes = 384 << 10, .open_tables = 20};

// So long that a few rows fill a partition of the index, and with it one of the filter.
std::string key_of(int row) { return std::string(5000, 'k') + fmt::format("{:03}", row); }

void must(const rocksdb::Status& status) { HAMSTER_ASSERT(status.ok(), status.ToString()); }

std::string content_of(const fs::path& path) {
    std::string content;
    must(rocksdb::ReadFileToString(rocksdb::Env::Default(), path, &content));
    return content;
}

class RocksDbFiles : public testing::Test {
  public:
    ~RocksDbFiles() override {
        db_.reset();
        fs::remove_all(home_);
    }

  protected:
    RocksDbFiles() { fs::create_directories(dir_); }

    rocksdb::Status open_by_hand(rocksdb::Env* env) {
        db_.reset();
        rocksdb::Options options = tuned(kTight, env);
        options.write_buffer_size = 16 << 20;
        options.disable_auto_compactions = true;
        rocksdb::DB* db = nullptr;
        rocksdb::Status status = rocksdb::DB::Open(options, dir_, &db);
        db_.reset(db);
        return status;
    }
    void put(int from, int to, int step) {
        for (int row = from; row < to; row += step) {
            std::string value(3500, '\0');
            for (char& byte : value) byte = static_cast<char>(random_.below(256));
            must(db_->Put({}, key_of(row), value));
            rows_[key_of(row)] = value;
        }
    }
    void erase(int from, int to) {
        must(db_->DeleteRange({}, db_->DefaultColumnFamily(), key_of(from), key_of(to)));
        rows_.erase(rows_.lower_bound(key_of(from)), rows_.lower_bound(key_of(to)));
    }
    [[nodiscard]] std::vector<std::string> tables_up_to(int level) const {
        std::vector<rocksdb::LiveFileMetaData> tables;
        db_->GetLiveFilesMetaData(&tables);
        std::vector<std::string> names;
        for (const auto& table : tables) {
            if (table.level <= level) names.push_back(table.relative_filename);
        }
        return names;
    }
    rocksdb::Status merge_into(int level, std::uint64_t table_bytes) {
        must(db_->Flush({}));
        rocksdb::CompactionOptions options;
        options.output_file_size_limit = table_bytes;
        return db_->CompactFiles(options, tables_up_to(level), level);
    }
    Result<std::unique_ptr<Store>> open(const Options& options) {
        db_.reset();
        return open_rocksdb(&sim_.harness(), dir_, options, nullptr);
    }

    // Each of these expects the right answer or kCorrupt, and says whether it was the right one.
    template <class Row>
    static bool walks(Iterator* it, void (Iterator::*move)(), Row row, Row end) {
        for (; it->valid() && row != end; (it->*move)(), ++row) {
            EXPECT_TRUE(it->key() == row->first && it->value() == row->second);
        }
        const auto status = it->status();
        EXPECT_TRUE(status ? row == end && !it->valid() : status.error().code == Code::kCorrupt);
        return status.has_value();
    }
    [[nodiscard]] bool gets(const Store& store, const std::string& key) const {
        const auto got = store.get(key);
        const auto right = rows_.contains(key) ? std::optional(rows_.at(key)) : std::nullopt;
        EXPECT_TRUE(got ? *got == right : got.error().code == Code::kCorrupt);
        return got.has_value();
    }
    [[nodiscard]] bool is_whole(const Store& store) const {
        bool whole = true;
        const auto snapshot = store.snapshot();
        for (const auto& [from, to] : {std::pair(0, kRows), {11, 33}, {31, 52}}) {
            const auto first = rows_.lower_bound(key_of(from));
            const auto end = rows_.lower_bound(key_of(to));
            const auto it = snapshot->iterate_below(to == kRows ? "" : key_of(to));
            it->seek(key_of(from));
            whole &= walks(it.get(), &Iterator::next, first, end);
            it->seek_for_prev(key_of(to - 1));
            whole &= walks(it.get(), &Iterator::prev, std::reverse_iterator(end), rows_.rend());
        }
        for (int row = 0; row < kRows; ++row) whole &= gets(store, key_of(row));
        EXPECT_EQ(store.is_damaged(), !whole);
        return whole;
    }

    const fs::path home_ = fs::path(testing::TempDir()) / fmt::format("hamster-files-{}", getpid());
    const fs::path dir_ = home_ / "store";
    runtime::sim::Simulator sim_{1};
    runtime::Prng random_{1};
    std::unique_ptr<rocksdb::Env> env_ = guarded_env(nullptr);
    std::unique_ptr<rocksdb::DB> db_;
    std::map<std::string, std::string> rows_;
};

// Three levels of several tables. The upper ones overwrite and erase rows of those below.
class RocksDbDamage : public RocksDbFiles {
  protected:
    struct Spot {
        fs::path table;
        std::size_t offset;
        void flip() const {
            std::fstream file(table, std::ios::in | std::ios::out | std::ios::binary);
            const int byte = file.seekg(static_cast<std::streamoff>(offset)).get();
            file.seekp(static_cast<std::streamoff>(offset)).put(static_cast<char>(byte ^ 1));
            ASSERT_TRUE(file.good());
        }
    };

    void SetUp() override {
        must(open_by_hand(env_.get()));
        put(0, kRows, 1);
        must(merge_into(6, 70'000));
        erase(10, 13);
        erase(50, 52);
        put(0, kRows, 9);
        must(merge_into(5, 6'000));
        for (const int from : {19, 30}) {
            erase(from, from + 3);
            put(from - 15, kRows, 25);
            must(db_->Flush({}));
        }
        tables_ = tables_up_to(6);
        ASSERT_GE(tables_up_to(5).size(), tables_up_to(0).size() + 2);
        ASSERT_GE(tables_.size(), tables_up_to(5).size() + 3);
        rocksdb::TablePropertiesCollection properties;
        must(db_->GetPropertiesOfAllTables(&properties));
        ASSERT_GE(properties.at(dir_ / tables_[tables_.size() - 2])->index_partitions, 3U);
        db_.reset();
        fs::copy(dir_, home_ / "good");
        const auto store = open(kTight).value();
        ASSERT_TRUE(is_whole(*store) && verify(store.get()));
    }

    // Blocks are found by their checksums, and must fill the table: so no kind is left out.
    void for_each_block(const std::function<void(const Spot&)>& test) {
        for (const std::string& name : tables_) {
            const std::string table = content_of(home_ / "good" / name);
            std::vector<std::size_t> offsets{table.size() - kFooterBytes + 1};
            std::size_t begin = 0;
            for (std::size_t end = 0; end <= table.size() - kFooterBytes; ++end) {
                if (!is_table_block(std::string_view(table).substr(begin, end - begin))) continue;
                offsets.push_back(begin + random_.below(end - begin));
                begin = end;
            }
            ASSERT_EQ(begin, table.size() - kFooterBytes);
            for (const std::size_t offset : offsets) {
                SCOPED_TRACE(fmt::format("{}, byte {} of {}", name, offset, table.size()));
                fs::remove_all(dir_);
                fs::copy(home_ / "good", dir_);
                test({dir_ / name, offset});
                if (HasFailure()) return;
            }
        }
    }
    static runtime::Task<void> verify_task(Store* store, Result<void>* out) {
        *out = co_await store->verify();
    }
    Result<void> verify(Store* store) {
        Result<void> verified;
        sim_.run(verify_task(store, &verified));
        return verified;
    }
    template <class T>
    static void expect_found(const Result<T>& result, const Spot& spot) {
        ASSERT_FALSE(result);
        EXPECT_EQ(result.error().code, Code::kCorrupt);
        EXPECT_TRUE(result.error().context.contains(spot.table.string())) << result.error().context;
    }

    std::vector<std::string> tables_;
};

TEST_F(RocksDbDamage, BeforeItOpens) {
    for_each_block([this](const Spot& spot) {
        spot.flip();
        for (const Options& options : {kRoomy, kTight}) {
            const auto store = open(options);
            if (!store) {
                expect_found(store, spot);
                continue;
            }
            (void)is_whole(**store);
            expect_found(verify(store->get()), spot);
        }
    });
}

constexpr ScrubPace kNoPause{.first_after{}, .longest_pass{}, .rest{}, .retry_after{}};

bool comes(std::promise<void>* event) {
    return event->get_future().wait_for(std::chrono::minutes(1)) == std::future_status::ready;
}

TEST_F(RocksDbDamage, TheScrubFindsItWithoutAReader) {
    int blocks = 0;
    for_each_block([&](const Spot& spot) {
        if (++blocks % 7 != 0) return;  // the tests of verify() try each one
        must(open_by_hand(env_.get()));
        spot.flip();
        {
            std::promise<void> found;
            const TableScrub scrub(db_.get(), kNoPause, [&] { found.set_value(); });
            EXPECT_TRUE(comes(&found));
        }
        db_.reset();
    });
}

// Sees what the scrub opens and reads.
struct ScrubbedFiles final : rocksdb::FileSystemWrapper {
    struct Table final : rocksdb::FSRandomAccessFileOwnerWrapper {
        Table(std::unique_ptr<FSRandomAccessFile> file, ScrubbedFiles* owner)
            : FSRandomAccessFileOwnerWrapper(std::move(file)), files(owner) {}
        rocksdb::IOStatus Read(std::uint64_t offset, std::size_t bytes,
                               const rocksdb::IOOptions& options, rocksdb::Slice* got, char* space,
                               rocksdb::IODebugContext* context) const override {
            ++files->reads;
            files->read_bytes += bytes;
            return target()->Read(offset, bytes, options, got, space, context);
        }
        ScrubbedFiles* files;
    };
    ScrubbedFiles() : FileSystemWrapper(Default()) {}
    [[nodiscard]] const char* Name() const override { return "ScrubbedFiles"; }
    rocksdb::IOStatus NewRandomAccessFile(const std::string& path,
                                          const rocksdb::FileOptions& options,
                                          std::unique_ptr<rocksdb::FSRandomAccessFile>* out,
                                          rocksdb::IODebugContext* context) override {
        const bool is_scrub = options.io_options.property_bag.contains(kBypassPageCache);
        if (is_scrub && !may_open(++opens)) return rocksdb::IOStatus::IOError("no descriptor");
        rocksdb::IOStatus status = target()->NewRandomAccessFile(path, options, out, context);
        if (is_scrub && status.ok()) *out = std::make_unique<Table>(std::move(*out), this);
        return status;
    }
    std::function<bool(int)> may_open;
    int opens = 0;
    int reads = 0;
    std::size_t read_bytes = 0;
};

// One table of 8 MiB, which is whole.
class RocksDbScrub : public RocksDbFiles {
  protected:
    void SetUp() override {
        env_ = rocksdb::NewCompositeEnv(files_);
        must(open_by_hand(env_.get()));
        for (int row = 0; row < 2048; ++row) {
            std::string value(4096, '\0');
            for (char& byte : value) byte = static_cast<char>(random_.below(256));
            must(db_->Put({}, std::to_string(row), value));
        }
        must(db_->Flush({}));
    }
    void scrub_until_open(int last, ScrubPace pace, const std::function<bool(int)>& may_open) {
        std::promise<void> reached;
        files_->may_open = [&](int nth) {
            if (nth == last) reached.set_value();
            return may_open(nth);
        };
        const TableScrub scrub(db_.get(), pace, [] { ADD_FAILURE() << "a false alarm"; });
        EXPECT_TRUE(comes(&reached));
    }
    const std::shared_ptr<ScrubbedFiles> files_ = std::make_shared<ScrubbedFiles>();
};

TEST_F(RocksDbScrub, ReadsLargePiecesAndBeginsAgain) {
    scrub_until_open(2, kNoPause, [](int nth) { return nth == 1; });
    EXPECT_GE(files_->read_bytes, 8U << 20);
    EXPECT_LE(files_->reads, 20);
}

TEST_F(RocksDbScrub, StopsWithinATable) {
    scrub_until_open(1, {.first_after{}, .least_bytes_per_s = 1}, [](int) { return true; });
    EXPECT_LT(files_->read_bytes, 3U << 20);
}

TEST_F(RocksDbScrub, TriesAgainWhatDidNotOpen) {
    scrub_until_open(2, {.first_after{}, .retry_after{}}, [](int) { return false; });
}

TEST_F(RocksDbScrub, AReplacedTableIsNoDamage) {
    scrub_until_open(2, kNoPause, [this](int nth) {
        if (nth > 1) return true;
        const fs::path replaced = dir_ / tables_up_to(6).at(0);
        must(merge_into(6, 16 << 20));
        fs::remove(replaced);
        return true;
    });
}

TEST_F(RocksDbDamage, WhileItRuns) {
    for_each_block([this](const Spot& spot) {
        const auto store = open(kTight).value();
        spot.flip();
        (void)is_whole(*store);
        expect_found(verify(store.get()), spot);
    });
}

TEST_F(RocksDbDamage, BehindTheCache) {
    for_each_block([this](const Spot& spot) {
        const auto store = open(kRoomy).value();
        EXPECT_TRUE(is_whole(*store));
        spot.flip();
        expect_found(verify(store.get()), spot);
    });
}

TEST_F(RocksDbDamage, ACompactionKeepsAllRowsOrTheTable) {
    for_each_block([this](const Spot& spot) {
        must(open_by_hand(env_.get()));
        spot.flip();
        const rocksdb::Status merged = merge_into(6, 1 << 20);
        if (!merged.ok()) {
            EXPECT_TRUE(merged.IsCorruption()) << merged.ToString();
            spot.flip();
        }
        EXPECT_TRUE(is_whole(*open(kRoomy).value()));
    });
}

// It has no checksum.
TEST_F(RocksDbDamage, EachBitOfTheFooterButItsPaddingIsChecked) {
    const std::string good = content_of(dir_ / tables_.back());
    const std::size_t padding_end = good.size() - 12;
    const std::size_t padding = good.find_last_not_of('\0', padding_end - 1) + 1;
    for (std::size_t at = good.size() - kFooterBytes; at < good.size(); ++at) {
        for (int bit = 0; bit < 8; ++bit) {
            std::string table = good;
            table[at] = static_cast<char>(table[at] ^ (1 << bit));
            const auto read = [&table](auto from, auto bytes) { return table.substr(from, bytes); };
            // The last length may take in a zero of the padding, and stay the same.
            const bool is_same =
                (at >= padding && at < padding_end) || (at + 1 == padding && bit == 7);
            EXPECT_EQ(damaged_end_of_table(table.size(), read).empty(), is_same)
                << at << " " << bit;
        }
    }
}

class RocksDbManifest : public RocksDbFiles {
  protected:
    // An erased range is cut into many tables, and they are merged again above the last level. The
    // record of that fills several pages of the manifest.
    void cut_an_erased_range(rocksdb::Env* env) {
        must(open_by_hand(env));
        put(0, kRows, 1);
        must(merge_into(6, 1 << 20));
        put(0, kRows, 2);
        const rocksdb::Snapshot* const keeps_rows = db_->GetSnapshot();
        erase(5, kRows - 5);
        must(merge_into(4, 1));
        must(merge_into(5, 1));
        db_->ReleaseSnapshot(keeps_rows);
        db_.reset();
    }
    // Keys of the type for which release 0.12.0 refuses a manifest.
    [[nodiscard]] int unportable_keys() const {
        std::string name = content_of(dir_ / "CURRENT");
        name.pop_back();
        const std::string manifest = content_of(dir_ / name);
        int count = 0;
        for (int row = 0; row < kRows; ++row) {
            count += manifest.contains(fmt::format("k{:03}\x1a", row)) ? 1 : 0;
        }
        return count;
    }
};

TEST_F(RocksDbManifest, HasOnlyKeysThatOlderReleasesKnow) {
    cut_an_erased_range(env_.get());
    EXPECT_EQ(unportable_keys(), 0);
    EXPECT_TRUE(is_whole(*open(kRoomy).value()));
}

TEST_F(RocksDbManifest, IsMadePortableWhenItBeginsAnew) {
    cut_an_erased_range(rocksdb::Env::Default());
    ASSERT_GT(unportable_keys(), 5) << "this RocksDB may not need make_manifest_portable()";
    ASSERT_TRUE(open(kRoomy));
    EXPECT_EQ(unportable_keys(), 0);
    EXPECT_TRUE(is_whole(*open(kRoomy).value()));
}

}  // namespace
}  // namespace hamster::kv::files_test
