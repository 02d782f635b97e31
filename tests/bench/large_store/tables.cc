#include "tables.h"

#include <rocksdb/db.h>
#include <rocksdb/sst_file_writer.h>

#include <array>
#include <atomic>
#include <filesystem>
#include <thread>

#include "base/assert.h"
#include "kv/rocksdb_files.h"
#include "kv/rocksdb_options.h"
#include "meta/counts/state_sum.h"

namespace hamster::large_store {
namespace {

// From the largest level upwards: a level has the multiples of its step that the next one leaves.
// So each has nearly a tenth of the one below, which is the most that RocksDB allows.
constexpr std::array<std::uint64_t, 4> kSteps{1, 11, 121, 1331};
constexpr std::uint64_t kRowsOfJob = 12'500'000;  // many files, so that few are left short

void must(const rocksdb::Status& status) { HAMSTER_ASSERT(status.ok(), status.ToString()); }

struct Level {
    rocksdb::Options options;
    std::uint64_t file_bytes = 0;
    std::uint64_t step = 0;
    std::uint64_t next_step = 0;  // 0: it is the top
};

// `height`: above the largest level.
Level level_at(std::size_t height, const rocksdb::Options& options, std::uint64_t store_bytes) {
    Level level{options, options.target_file_size_base, kSteps.at(height),
                height + 1 < kSteps.size() ? kSteps.at(height + 1) : 0};
    // Files grow from the third level on.
    const auto growth = static_cast<std::uint64_t>(options.max_bytes_for_level_multiplier);
    for (std::uint64_t bytes = store_bytes / level.step / growth;
         bytes > options.max_bytes_for_level_base; bytes /= growth) {
        level.file_bytes *= static_cast<std::uint64_t>(options.target_file_size_multiplier);
    }
    return level;
}

// Returns the sum of the rows. The paths of its files begin with `stem`.
std::uint64_t write_files(const Level& level, RowMaker* make, std::uint64_t from, std::uint64_t to,
                          const std::string& stem) {
    std::unique_ptr<rocksdb::SstFileWriter> file;
    std::uint64_t sum = 0;
    Row row;
    for (std::uint64_t place = from; place < to; place += level.step) {
        if (level.next_step != 0 && place % level.next_step == 0) continue;
        if (file == nullptr) {
            file = std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(), level.options);
            must(file->Open(fmt::format("{}-{}.sst", stem, place)));
        }
        (*make)(place, &row);
        sum += meta::sum_of_row(row.key, row.value);
        must(file->Put(row.key, row.value));
        if (file->FileSize() >= level.file_bytes) must(std::exchange(file, nullptr)->Finish());
    }
    if (file != nullptr) must(file->Finish());
    return sum;
}

// RocksDB puts a file right above those that it overlaps. Returns the sum of the rows.
std::uint64_t add_level(rocksdb::DB* db, const StorePlan& plan, const Level& level) {
    const std::string dir = plan.path + ".new";
    std::filesystem::create_directory(dir);
    const std::uint64_t span = kRowsOfJob * level.step;
    const std::uint64_t jobs_of_table = (plan.places + span - 1) / span;
    std::atomic<std::uint64_t> sum = 0;
    on_all_cores(jobs_of_table * plan.tables.size(), [&](std::uint64_t job) {
        RowMaker make = plan.tables[job / jobs_of_table];
        const std::uint64_t from = job % jobs_of_table * span;
        sum += write_files(level, &make, from, std::min(from + span, plan.places),
                           fmt::format("{}/{}", dir, job));
    });
    std::vector<std::string> files;
    for (const auto& file : std::filesystem::directory_iterator(dir)) files.push_back(file.path());
    rocksdb::IngestExternalFileOptions moving;
    moving.move_files = true;
    if (!files.empty()) must(db->IngestExternalFile(files, moving));
    std::filesystem::remove_all(dir);
    return sum;
}

std::unique_ptr<rocksdb::DB> open_database(const rocksdb::Options& options,
                                           const std::string& path) {
    rocksdb::DB* db = nullptr;
    must(rocksdb::DB::Open(options, path, &db));
    return std::unique_ptr<rocksdb::DB>(db);
}

void print_levels(rocksdb::DB* db) {
    rocksdb::ColumnFamilyMetaData shape;
    db->GetColumnFamilyMetaData(&shape);
    fmt::print("{}", db->GetName());
    for (const rocksdb::LevelMetaData& level : shape.levels) {
        if (level.files.empty()) continue;
        fmt::print("; L{}: {} KiB in {}", level.level, level.size >> 10U, level.files.size());
    }
    fmt::print("\n");
}

}  // namespace

Rows read_store(const std::string& path) {
    constexpr std::size_t kMostRows = 100'000;  // of a new store
    const auto env = kv::guarded_env(nullptr);
    rocksdb::Options options = kv::tuned({}, env.get());
    options.create_if_missing = false;
    const auto db = open_database(options, path);
    const std::unique_ptr<rocksdb::Iterator> it(db->NewIterator({}));
    Rows rows;
    for (it->SeekToFirst(); it->Valid(); it->Next()) {
        rows.emplace(it->key().ToString(), it->value().ToString());
        HAMSTER_ASSERT(rows.size() < kMostRows, path);
    }
    must(it->status());
    return rows;
}

void write_store(const StorePlan& plan) {
    std::filesystem::remove_all(plan.path);
    const auto env = kv::guarded_env(nullptr);
    rocksdb::Options options = kv::tuned(plan.options, env.get());
    options.disable_auto_compactions = true;
    const auto db = open_database(options, plan.path);
    std::uint64_t sum = 0;
    for (std::size_t height = 0; height < kSteps.size(); ++height) {
        sum += add_level(db.get(), plan, level_at(height, options, plan.about_bytes));
    }
    rocksdb::WriteOptions unlogged;
    unlogged.disableWAL = true;
    for (const auto& [key, value] : plan.rest(sum)) must(db->Put(unlogged, key, value));
    must(db->Flush({}));
    must(db->EnableAutoCompaction({db->DefaultColumnFamily()}));
    must(db->WaitForCompact({}));
    print_levels(db.get());
}

void on_all_cores(std::uint64_t jobs, const std::function<void(std::uint64_t)>& job) {
    std::atomic<std::uint64_t> next = 0;
    std::vector<std::jthread> threads(std::max(1U, std::thread::hardware_concurrency()));
    for (std::jthread& thread : threads) {
        thread = std::jthread([&] {
            for (std::uint64_t mine = next++; mine < jobs; mine = next++) job(mine);
        });
    }
}

}  // namespace hamster::large_store
