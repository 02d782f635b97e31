#include "kv/rocksdb_store.h"

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/table.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <condition_variable>
#include <cstdarg>
#include <cstdio>
#include <map>
#include <mutex>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "runtime/real/priority.h"

namespace hamster::kv {
namespace {

constexpr int kBackgroundJobs = 2;   // flushes and compactions at once
constexpr int kMaxWriteBuffers = 3;  // memtables: one filling, two being flushed
constexpr int kCacheShardBits = 2;   // four shards, against contention of a few loops
constexpr std::size_t kMetadataBlockBytes = 16 << 10;  // of partitioned filters and indexes
constexpr std::size_t kTableBlockBytes = 8 << 10;      // fewer index entries than with 4 KiB
constexpr double kBloomBits = 10;                      // per key: about 1 % false positives
constexpr double kMemtableBloomShare = 0.02;           // of a memtable: about 10 bits per row
constexpr std::size_t kLogLineBytes = 1024;  // of what RocksDB says at once; the rest is cut
constexpr int kSlowingTables = 20;           // in level 0: from so many on, RocksDB slows writes
constexpr runtime::Micros kResumeEvery = std::chrono::seconds(1);
constexpr runtime::Micros kShortestStall = std::chrono::milliseconds(1);  // RocksDB sleeps so long

rocksdb::Slice slice(std::string_view text) { return {text.data(), text.size()}; }
std::string_view view(const rocksdb::Slice& text) { return {text.data(), text.size()}; }

// A table that is not there is as lost as one that does not verify.
bool is_damage(const rocksdb::Status& status) {
    return status.IsCorruption() || status.IsPathNotFound();
}

// RocksDB looks for a missing table under LevelDB's name last, and reports only that one.
std::string text_of(const rocksdb::Status& status) {
    constexpr std::string_view kOtherName = ".ldb: ";
    std::string text = status.ToString();
    const std::size_t at = text.rfind(kOtherName);
    if (at != std::string::npos) text.replace(at, kOtherName.size(), ".sst: ");
    return text;
}

Error to_error(const rocksdb::Status& status) {
    Code code = Code::kIo;
    // Incomplete: once a compaction has found no space, RocksDB refuses writes that it would stall.
    if (status.IsNoSpace() || status.IsIncomplete()) {
        code = Code::kNoSpace;
    } else if (is_damage(status)) {
        code = Code::kCorrupt;
    } else if (status.IsBusy() || status.IsTryAgain()) {
        code = Code::kUnavailable;
    }
    return Error{code, "metadata store: " + text_of(status)};
}

Result<void> to_result(const rocksdb::Status& status) {
    if (!status.ok()) {
        return std::unexpected(to_error(status));
    }
    return {};
}

// How the store is doing, as RocksDB's threads report it.
enum class Health : int {
    kGood,
    kFull,    // a flush or compaction found no space; resumed once there is some
    kFailed,  // anything else: no write is accepted until the store is opened again
};

// RocksDB resumes by itself only for some errors, on a thread of its own and while writers may
// block on it. Here nothing resumes by itself: a full disk is tried again by the next flush() or
// write(), and every other error is final.
class HealthListener final : public rocksdb::EventListener {
  public:
    void OnBackgroundError(rocksdb::BackgroundErrorReason reason,
                           rocksdb::Status* status) override {
        using Severity = rocksdb::Status::Severity;
        if (!status->IsNoSpace()) {
            if (is_damage(*status)) {
                note_damage();
            }
            change_health(Health::kFailed);
            LOG_ERROR("kv", "the metadata store stops taking writes: {}", text_of(*status));
            return;
        }
        if (health() == Health::kGood) {
            change_health(Health::kFull);
            LOG_WARN("kv", "no space for the metadata store ({})", static_cast<int>(reason));
        }
        using Reason = rocksdb::BackgroundErrorReason;
        if (reason == Reason::kCompaction || reason == Reason::kManifestWrite) {
            has_failed_to_compact_.store(true);
        }
        // A compaction could not write the manifest. A hard error would make RocksDB forget a flush
        // that is scheduled (see Database::resume()). It deletes no files now, because the manifest
        // may name them; the next flush writes a new one.
        if (reason == Reason::kManifestWrite) {
            *status = rocksdb::Status(*status, Severity::kSoftError);
            ++deletion_bans_;
        }
        // The unflushed data stays in memory, so this is never more than RocksDB can resume from;
        // without a log of its own it would call it fatal.
        if (status->severity() > Severity::kHardError) {
            *status = rocksdb::Status(*status, Severity::kHardError);
        }
    }
    void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason /*reason*/, rocksdb::Status status,
                              bool* automatic) override {
        status.PermitUncheckedError();
        *automatic = false;
    }
    void OnFlushBegin(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& /*info*/) override {
        bans_before_flush_ += deletion_bans_.exchange(0);
    }
    // After the tables are on stable storage and the manifest names them.
    void OnFlushCompleted(rocksdb::DB* db, const rocksdb::FlushJobInfo& info) override {
        for (int bans = bans_before_flush_.exchange(0); bans > 0; --bans) {
            db->EnableFileDeletions().PermitUncheckedError();
        }
        note_flushed(info.largest_seqno);
    }

    void note_flushed(rocksdb::SequenceNumber seq) {
        {
            const std::lock_guard lock(mutex_);
            flushed_ = std::max(flushed_, seq);
        }
        changed_.notify_all();
    }
    // Blocks until everything up to `seq` is flushed (true) or the health is no longer good.
    bool wait_flushed(rocksdb::SequenceNumber seq) {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [&] { return flushed_ >= seq || health() != Health::kGood; });
        return flushed_ >= seq;
    }
    [[nodiscard]] Health health() const { return health_.load(); }
    [[nodiscard]] bool has_failed_to_compact() const { return has_failed_to_compact_.load(); }
    void note_damage() { is_damaged_.store(true); }
    [[nodiscard]] bool is_damaged() const { return is_damaged_.load(); }
    void change_health(Health to) {
        {
            const std::lock_guard lock(mutex_);
            health_.store(to);
        }
        changed_.notify_all();
    }

  private:
    std::atomic<Health> health_{Health::kGood};
    std::atomic<bool> is_damaged_{false};
    std::atomic<bool> has_failed_to_compact_{false};  // for lack of space, since it was opened
    std::atomic<int> deletion_bans_{0};               // RocksDB counts them, and so must we
    std::atomic<int> bans_before_flush_{0};           // that the flush which has begun will end
    std::mutex mutex_;
    std::condition_variable changed_;
    rocksdb::SequenceNumber flushed_ = 0;
};

// Flushes and compactions keep a core busy for seconds, on all nodes at the same time.
// RocksDB's own low priority would starve them on a busy node, until writes stall.
class YieldingListener final : public rocksdb::EventListener {
  public:
    void OnFlushBegin(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& /*info*/) override {
        runtime::real::make_way();
    }
    void OnCompactionBegin(rocksdb::DB* /*db*/,
                           const rocksdb::CompactionJobInfo& /*info*/) override {
        runtime::real::make_way();
    }
};

// RocksDB's own log is a file beside the tables, and it aborts the process at the second line that
// the disk does not take. Errors that matter are reported by HealthListener and by the calls.
class ForwardingLogger final : public rocksdb::Logger {
  public:
    ForwardingLogger() : rocksdb::Logger(rocksdb::WARN_LEVEL) {}
    using rocksdb::Logger::Logv;
    void LogHeader(const char* /*format*/, va_list /*arguments*/) override {}
    [[gnu::format(printf, 2, 0)]] void Logv(const char* format, va_list arguments) override {
        std::array<char, kLogLineBytes> line{};
        (void)std::vsnprintf(line.data(), line.size(), format, arguments);
        LOG_DEBUG("kv", "{}", line.data());
    }
};

// What outlives the Store while work for it is on the pool.
struct Database {
    std::shared_ptr<HealthListener> listener;
    std::unique_ptr<rocksdb::DB> db;
    std::atomic<bool> resuming{false};
    std::mutex flushing;  // held by flush(), for the reason given at resume()

    // The outcome of a read.
    Result<void> judge(const rocksdb::Status& status) const {
        if (is_damage(status)) {
            listener->note_damage();
        }
        return to_result(status);
    }
    // Blocking. After a full disk: tries whether there is space again.
    // RocksDB 7.8 forgets a flush that is scheduled during a Resume() and begins after that has
    // failed. It schedules no other one then, and the next Resume() never returns. So the flush of
    // Resume() must be the only one: none is asked for meanwhile, and none is left from before.
    Result<void> resume() {
        switch (listener->health()) {
            case Health::kGood:
                return {};
            case Health::kFailed:
                return fail(Code::kIo, "metadata store: it failed earlier");
            case Health::kFull:
                break;
        }
        TRY(to_result(db->PauseBackgroundWork()));  // waits for what runs
        TRY(to_result(db->ContinueBackgroundWork()));
        // Before Resume(), so that an error it meets on its way is not forgotten.
        listener->change_health(Health::kGood);
        const rocksdb::Status status = db->Resume();
        if (!status.ok()) {
            listener->change_health(status.IsNoSpace() || status.IsBusy() ? Health::kFull
                                                                          : Health::kFailed);
        }
        return to_result(status);
    }
    // Flush() would wait for a compaction that may lack space, and deletes that make some wait for
    // the flush.
    [[nodiscard]] bool waits_for_space() const {
        std::string text;
        int tables = 0;
        if (listener->has_failed_to_compact() &&
            db->GetProperty(rocksdb::DB::Properties::kNumFilesAtLevelPrefix + "0", &text)) {
            (void)std::from_chars(text.data(), text.data() + text.size(), tables);
        }
        return tables + kMaxWriteBuffers >= kSlowingTables;
    }
    // Blocking. Flush() alone is not believed: after a resume RocksDB 7.8 answers OK before the
    // table exists. Log records are dropped on this answer, so what counts is that a completed
    // flush covered the last write.
    Result<void> flush() {
        const std::lock_guard lock(flushing);
        TRY(resume());
        if (waits_for_space()) return fail(Code::kNoSpace, "metadata store: no space to compact");
        const rocksdb::SequenceNumber last = db->GetLatestSequenceNumber();
        TRY(to_result(db->Flush(rocksdb::FlushOptions())));
        if (!listener->wait_flushed(last)) {
            return listener->health() == Health::kFull
                       ? fail(Code::kNoSpace, "metadata store: no space to flush")
                       : fail(Code::kIo, "metadata store: the flush failed");
        }
        return {};
    }
};

class RocksBatch final : public Batch {
  public:
    void put(std::string_view key, std::string_view value) override {
        check(batch_.Put(slice(key), slice(value)));
    }
    void erase(std::string_view key) override { check(batch_.Delete(slice(key))); }
    void erase_range(std::string_view from, std::string_view to) override {
        if (from < to) {
            check(batch_.DeleteRange(slice(from), slice(to)));
        }
    }
    void clear() override { batch_.Clear(); }
    [[nodiscard]] std::size_t bytes() const override { return batch_.GetDataSize(); }
    rocksdb::WriteBatch& raw() { return batch_; }

  private:
    // Filling memory fails only for keys or batches past 4 GiB.
    static void check(const rocksdb::Status& status) {
        HAMSTER_ASSERT(status.ok(), status.ToString());
    }
    rocksdb::WriteBatch batch_;
};

class RocksIterator final : public Iterator {
  public:
    RocksIterator(const Database* database, rocksdb::ReadOptions options, std::string_view end)
        : database_(database), end_(end), bound_(end_) {
        if (!end_.empty()) options.iterate_upper_bound = &bound_;
        it_.reset(database->db->NewIterator(options));
    }
    void seek(std::string_view key) override { it_->Seek(slice(key)); }
    void seek_for_prev(std::string_view key) override { it_->SeekForPrev(slice(key)); }
    void next() override { it_->Next(); }
    void prev() override { it_->Prev(); }
    [[nodiscard]] bool valid() const override { return it_->Valid(); }
    [[nodiscard]] std::string_view key() const override { return view(it_->key()); }
    [[nodiscard]] std::string_view value() const override { return view(it_->value()); }
    [[nodiscard]] Result<void> status() const override { return database_->judge(it_->status()); }

  private:
    const Database* database_;
    const std::string end_;
    const rocksdb::Slice bound_;  // it_ points to it
    std::unique_ptr<rocksdb::Iterator> it_;
};

Result<std::optional<std::string>> get_from(const Database& database,
                                            const rocksdb::ReadOptions& options,
                                            std::string_view key) {
    std::string value;
    const rocksdb::Status status = database.db->Get(options, slice(key), &value);
    if (status.IsNotFound()) {
        return std::nullopt;
    }
    TRY(database.judge(status));
    return value;
}

class RocksSnapshot final : public Snapshot {
  public:
    explicit RocksSnapshot(const Database* database) : database_(database) {
        options_.snapshot = database->db->GetSnapshot();
    }
    ~RocksSnapshot() override { database_->db->ReleaseSnapshot(options_.snapshot); }
    RocksSnapshot(const RocksSnapshot&) = delete;
    RocksSnapshot& operator=(const RocksSnapshot&) = delete;
    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override {
        return get_from(*database_, options_, key);
    }
    [[nodiscard]] std::unique_ptr<Iterator> iterate_below(std::string_view end) const override {
        return std::make_unique<RocksIterator>(database_, options_, end);
    }

  private:
    const Database* database_;
    rocksdb::ReadOptions options_;
};

class RocksStore final : public Store {
  public:
    RocksStore(runtime::World* world, std::shared_ptr<Database> database, Stalls* stalls)
        : world_(world), database_(std::move(database)), stalls_(stalls) {}

    std::unique_ptr<Batch> batch() override { return std::make_unique<RocksBatch>(); }

    Result<void> write(Batch& batch) override {
        const Health health = database_->listener->health();
        if (health == Health::kFailed) {
            return fail(Code::kIo, "metadata store: it failed earlier");
        }
        if (health == Health::kFull) {
            resume_in_background();
        }
        rocksdb::WriteOptions options;
        options.disableWAL = true;
        rocksdb::WriteBatch* const raw = &static_cast<RocksBatch&>(batch).raw();
        if (stalls_ == nullptr) {
            return to_result(database_->db->Write(options, raw));
        }
        const runtime::Time began = world_->clock.now();
        const rocksdb::Status status = database_->db->Write(options, raw);
        if (world_->clock.now() - began >= kShortestStall) {
            note_stall();
        }
        return to_result(status);
    }

    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override {
        return get_from(*database_, rocksdb::ReadOptions(), key);
    }

    std::shared_ptr<const Snapshot> snapshot() const override {
        return std::make_shared<RocksSnapshot>(database_.get());
    }

    runtime::Task<Result<void>> flush() override {
        auto work = [database = database_] { return database->flush(); };
        co_return co_await runtime::run_blocking(&world_->pool, std::move(work));
    }

    runtime::Task<Result<void>> verify() override {
        auto work = [database = database_] {
            return database->judge(database->db->VerifyChecksum());
        };
        co_return co_await runtime::run_blocking(&world_->pool, std::move(work),
                                                 runtime::WorkKind::kBackground);
    }

    [[nodiscard]] std::uint64_t disk_bytes() const override {
        return property("rocksdb.total-sst-files-size");
    }
    [[nodiscard]] std::uint64_t unflushed_bytes() const override {
        return property("rocksdb.cur-size-all-mem-tables");
    }
    [[nodiscard]] bool is_damaged() const override { return database_->listener->is_damaged(); }

  private:
    [[nodiscard]] std::uint64_t property(const char* name) const {
        std::uint64_t value = 0;
        return database_->db->GetIntProperty(name, &value) ? value : 0;
    }
    // A write was slow. RocksDB knows whether it has held it back.
    void note_stall() {
        std::map<std::string, std::string> figures;
        if (!database_->db->GetMapProperty(rocksdb::DB::Properties::kDBStats, &figures)) {
            return;
        }
        const std::string& text = figures["db.user_write_stall_micros"];
        std::uint64_t total_us = 0;
        (void)std::from_chars(text.data(), text.data() + text.size(), total_us);
        if (total_us > stalled_us_) {
            ++stalls_->writes;
            stalls_->us += total_us - std::exchange(stalled_us_, total_us);
        }
    }
    void resume_in_background() {
        const runtime::Time now = world_->clock.now();
        if (now < next_resume_ || database_->resuming.exchange(true)) {
            return;
        }
        next_resume_ = now + kResumeEvery;
        auto work = [database = database_] {
            const auto flushed = database->flush();
            (void)flushed;  // the health says what came of it
            database->resuming.store(false);
        };
        world_->pool.post(std::move(work), runtime::WorkKind::kWaits);
    }

    runtime::World* world_;
    std::shared_ptr<Database> database_;
    Stalls* stalls_;
    std::uint64_t stalled_us_ = 0;  // of this store, as far as stalls_ has it
    runtime::Time next_resume_{INT64_MIN};
};

rocksdb::Options tuned(const Options& options, rocksdb::Env* env) {
    rocksdb::Options out;
    if (env != nullptr) {
        out.env = env;
    }
    out.create_if_missing = true;
    out.paranoid_checks = true;
    out.max_open_files = options.open_tables;
    out.max_background_jobs = kBackgroundJobs;
    out.write_buffer_size = options.write_buffer_bytes;
    out.max_write_buffer_number = kMaxWriteBuffers;
    out.level0_slowdown_writes_trigger = kSlowingTables;
    // Most gets ask for rows that are new and cannot be there: no search for them.
    out.memtable_whole_key_filtering = true;
    out.memtable_prefix_bloom_size_ratio = kMemtableBloomShare;
    out.avoid_flush_during_shutdown = true;  // a destructor does no I/O; flush() does
    out.max_bgerror_resume_count = 0;        // see HealthListener
    out.level_compaction_dynamic_level_bytes = true;
    // Each memtable has keys from everywhere, so every fourth flush rewrites the whole first level.
    // RocksDB's own size for it, 256 MiB, would make a write dearer with each object.
    out.max_bytes_for_level_base = 2 * options.write_buffer_bytes;
    // Small tables above, so that a compaction takes little with it; few in the largest level.
    out.target_file_size_base = options.write_buffer_bytes;
    out.target_file_size_multiplier = 2;
    out.compression = rocksdb::kLZ4Compression;
    out.bottommost_compression = rocksdb::kZSTD;
    out.bytes_per_sync = 1 << 20;  // spreads the write-back of large tables
    // It would ask for 4 MiB ahead for a manifest. ext4 gives it all that is left of a disk that is
    // nearly full, and the next file gets nothing.
    out.allow_fallocate = false;
    out.info_log_level = rocksdb::WARN_LEVEL;
    out.info_log = std::make_shared<ForwardingLogger>();
    out.stats_dump_period_sec = 0;
    out.stats_persist_period_sec = 0;
    rocksdb::BlockBasedTableOptions table;
    // Few shards and partitioned filters and indexes: by default the cache splits into pieces of
    // about 1 MiB, and a whole filter that fits none of them is read and checked again by every
    // get.
    table.block_cache = rocksdb::NewLRUCache(options.cache_bytes, kCacheShardBits);
    table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
    table.partition_filters = true;
    table.metadata_block_size = kMetadataBlockBytes;
    table.cache_index_and_filter_blocks = true;  // inside the cache's bound
    table.pin_l0_filter_and_index_blocks_in_cache = true;
    table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(kBloomBits));
    table.block_size = kTableBlockBytes;
    table.format_version = 5;
    table.checksum = rocksdb::kXXH3;
    out.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    return out;
}

// With create_if_missing RocksDB would start afresh beside the tables of a store that lost its
// CURRENT file.
Result<void> refuse_headless(rocksdb::Env* env, const std::string& path) {
    std::vector<std::string> names;
    const rocksdb::Status listed = env->GetChildren(path, &names);
    if (listed.IsNotFound()) {
        return {};
    }
    TRY(to_result(listed));
    bool tables = false;
    bool current = false;
    for (const std::string& name : names) {
        tables = tables || name.ends_with(".sst");
        current = current || name == "CURRENT";
    }
    if (tables && !current) {
        return fail(Code::kCorrupt, "metadata store: its CURRENT file is missing");
    }
    return {};
}

// For some damage of a table RocksDB names only the manifest, which lists it. Reads the end of each
// table, and changes nothing.
void name_damaged_table(const rocksdb::Options& tuning, const std::string& path, Error* error) {
    std::vector<std::string> names;
    if (error->context.contains(".sst") || !tuning.env->GetChildren(path, &names).ok()) {
        return;
    }
    std::ranges::sort(names);  // the newest one may be unfinished, and then does not count
    for (const std::string& name : names) {
        const std::string table = fmt::format("{}/{}", path, name);
        if (name.ends_with(".sst") && rocksdb::SstFileReader(tuning).Open(table).IsCorruption()) {
            error->context += fmt::format("; the table {} is damaged", table);
            return;
        }
    }
}

}  // namespace

Result<std::unique_ptr<Store>> open_rocksdb(runtime::World* world, const std::string& path,
                                            Options options, rocksdb::Env* env) {
    auto database = std::make_shared<Database>();
    database->listener = std::make_shared<HealthListener>();
    rocksdb::Options tuning = tuned(options, env);
    tuning.listeners.push_back(database->listener);
    tuning.listeners.push_back(std::make_shared<YieldingListener>());
    TRY(refuse_headless(tuning.env, path));
    rocksdb::DB* db = nullptr;
    const rocksdb::Status opened = rocksdb::DB::Open(tuning, path, &db);
    if (!opened.ok()) {
        Error error = to_error(opened);
        // It made its directory itself, so a file that is not there was lost.
        if (opened.IsPathNotFound() || opened.IsNotFound() || opened.IsInvalidArgument()) {
            error.code = Code::kCorrupt;
        }
        if (opened.IsCorruption()) name_damaged_table(tuning, path, &error);
        return std::unexpected(std::move(error));
    }
    database->db.reset(db);
    database->listener->note_flushed(db->GetLatestSequenceNumber());  // no log: all is in tables
    return std::make_unique<RocksStore>(world, std::move(database), options.stalls);
}

}  // namespace hamster::kv
