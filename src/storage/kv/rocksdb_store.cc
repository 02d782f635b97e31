#include "kv/rocksdb_store.h"

#include <rocksdb/advanced_cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <charconv>
#include <condition_variable>
#include <map>
#include <mutex>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "base/assert.h"
#include "base/log.h"
#include "kv/cold_reads.h"
#include "kv/rocksdb_drive.h"
#include "kv/rocksdb_files.h"
#include "kv/rocksdb_options.h"
#include "kv/rocksdb_tombstones.h"
#include "kv/table_pin.h"
#include "kv/table_scrub.h"
#include "runtime/cut_off.h"
#include "runtime/real/priority.h"
#include "runtime/real/shortage.h"

namespace hamster::kv {
namespace {

constexpr runtime::Micros kResumeEvery = std::chrono::seconds(1);
constexpr runtime::Micros kCompactionPoll = std::chrono::milliseconds(10);
constexpr int kMostIdlePolls = 100;  // a compaction that has space begins within this many polls
// The least time for which RocksDB delays a write.
constexpr runtime::Micros kShortestStall = std::chrono::milliseconds(1);

rocksdb::Slice slice(std::string_view text) { return {text.data(), text.size()}; }
std::string_view view(const rocksdb::Slice& text) { return {text.data(), text.size()}; }

// RocksDB looks for a missing table under LevelDB's name last, and reports only that one.
std::string text_of(const rocksdb::Status& status) {
    constexpr std::string_view kOtherName = ".ldb: ";
    std::string text = status.ToString();
    const std::size_t at = text.rfind(kOtherName);
    if (at != std::string::npos) text.replace(at, kOtherName.size(), ".sst: ");
    return text;
}

// A status of RocksDB has no errno, only its text.
Reason reason_in(std::string_view text) {
    if (text.contains(runtime::kCutOffPhrase)) return Reason::kDriveCutOff;
    const auto says = [text](int error) {
        return text.contains(std::generic_category().message(error));
    };
    return says(EIO) || says(EROFS) ? Reason::kStoreDeviceError : Reason::kStoreError;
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
    const std::string text = text_of(status);
    return Error{code, "metadata store: " + text, reason_in(text)};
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
    kFull,    // the last flush found no space: no write is accepted until one succeeds
    kFailed,  // anything else: no write is accepted until the store is opened again
};

Result<void> to_result(Health health) {
    if (health == Health::kFull) return fail(Code::kNoSpace, "metadata store: no space to flush");
    if (health == Health::kFailed)
        return fail(Code::kIo, Reason::kStoreError, "metadata store: it could not write");
    return {};
}

// A full disk must not stop RocksDB, because its Resume() can hang (ADR 0056). The rows stay in
// memory, and the next flush() or write() tries again with new files. Every other error is final.
class HealthListener final : public rocksdb::EventListener {
  public:
    void OnBackgroundError(rocksdb::BackgroundErrorReason reason,
                           rocksdb::Status* status) override {
        using enum rocksdb::BackgroundErrorReason;
        const std::lock_guard lock(mutex_);
        if (status->IsNoSpace() && (reason == kFlushNoWAL || reason == kManifestWriteNoWAL)) {
            *status = rocksdb::Status::OK();
            ++failed_flushes_;
            if (health() == Health::kGood) {
                health_ = Health::kFull;
                LOG_WARN("kv", "no space for the metadata store (flush)");
            }
        } else if (status->IsNoSpace() && (reason == kCompaction || reason == kManifestWrite)) {
            // With this, RocksDB tries a compaction again whenever the disk has space for it.
            *status = rocksdb::Status(*status, rocksdb::Status::Severity::kSoftError);
            checks_space_ = true;
            if (!has_failed_to_compact_.exchange(true)) {
                LOG_WARN("kv", "no space for the metadata store (compaction)");
            }
        } else {
            if (is_damage(*status)) record_damage();
            health_ = Health::kFailed;
            if (!status->IsIOFenced()) {  // the code that cuts a drive off logs that itself
                LOG_ERROR("kv", "the metadata store stops taking writes: {}", text_of(*status));
            }
        }
        changed_.notify_all();
    }
    void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason /*reason*/, rocksdb::Status status,
                              bool* automatic) override {
        status.PermitUncheckedError();
        *automatic = false;
    }
    void OnMemTableSealed(const rocksdb::MemTableInfo& info) override {
        const std::lock_guard lock(mutex_);
        if (info.first_seqno > flushed_) sealed_.push_back(info.first_seqno);
    }
    // After the tables are on stable storage and the manifest names them.
    void OnFlushCompleted(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& info) override {
        record_flushed(info.largest_seqno);
    }
    void OnCompactionBegin(rocksdb::DB* /*db*/,
                           const rocksdb::CompactionJobInfo& /*info*/) override {
        const std::lock_guard lock(mutex_);
        ++compactions_;
        idle_polls_ = 0;
    }
    void OnCompactionCompleted(rocksdb::DB* /*db*/,
                               const rocksdb::CompactionJobInfo& info) override {
        const std::lock_guard lock(mutex_);
        --compactions_;
        if (info.status.ok()) has_failed_to_compact_ = false;
    }

    void record_flushed(rocksdb::SequenceNumber seq) {
        const std::lock_guard lock(mutex_);
        flushed_ = std::max(flushed_, seq);
        std::erase_if(sealed_, [seq](rocksdb::SequenceNumber first) { return first <= seq; });
        if (health() == Health::kFull) health_ = Health::kGood;
        changed_.notify_all();
    }
    // Blocks until everything up to `seq` is flushed, or more than `failed` flushes have failed.
    Result<void> wait_flushed(rocksdb::SequenceNumber seq, std::uint64_t failed) {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [&] {
            return flushed_ >= seq || failed_flushes_ > failed || health() == Health::kFailed;
        });
        if (flushed_ >= seq) return {};
        return to_result(health() == Health::kFailed ? Health::kFailed : Health::kFull);
    }
    [[nodiscard]] bool has_free_memtable() {
        const std::lock_guard lock(mutex_);
        return sealed_.size() < kMaxWriteBuffers;
    }
    // `is_slowed` says that RocksDB delays writes until a compaction ends. No writer waits for a
    // compaction that may never begin for lack of space.
    [[nodiscard]] bool is_behind(bool is_slowed) {
        const std::lock_guard lock(mutex_);
        const bool awaits_compaction = is_slowed && (!checks_space_ || compactions_ > 0);
        return (awaits_compaction || sealed_.size() + 1 >= kMaxWriteBuffers) &&
               health() == Health::kGood && !has_failed_to_compact();
    }
    Result<void> wait_for_memtable() {
        std::unique_lock lock(mutex_);
        while (sealed_.size() >= kMaxWriteBuffers) {
            TRY(to_result(health()));
            if (has_failed_to_compact()) return to_result(Health::kFull);
            changed_.wait(lock);
        }
        return {};
    }
    // Blocks for at most one poll interval. It fails rather than wait for a compaction that may
    // lack space, because the deletes that would free space are waiting for the caller.
    Result<void> wait_for_compaction() {
        std::unique_lock lock(mutex_);
        if (checks_space_ && compactions_ == 0 && !has_failed_to_compact()) {
            has_failed_to_compact_ = ++idle_polls_ > kMostIdlePolls;
        }
        if (has_failed_to_compact()) {
            return fail(Code::kNoSpace, "metadata store: no space to compact");
        }
        changed_.wait_for(lock, kCompactionPoll);
        return {};
    }
    [[nodiscard]] Health health() const { return health_.load(); }
    [[nodiscard]] std::uint64_t failed_flushes() const { return failed_flushes_.load(); }
    void record_damage() { is_damaged_.store(true); }
    [[nodiscard]] bool is_damaged() const { return is_damaged_.load(); }

  private:
    [[nodiscard]] bool has_failed_to_compact() const { return has_failed_to_compact_.load(); }

    std::atomic<bool> is_damaged_{false};
    std::mutex mutex_;  // held to change the members below
    std::condition_variable changed_;
    std::atomic<Health> health_{Health::kGood};
    std::atomic<bool> has_failed_to_compact_{false};  // for lack of space, and none succeeded since
    std::atomic<std::uint64_t> failed_flushes_{0};    // for lack of space, since it was opened
    // After one compaction has found no space, RocksDB silently skips those that would not fit.
    bool checks_space_ = false;
    int compactions_ = 0;  // that are running
    int idle_polls_ = 0;   // since the last one began
    rocksdb::SequenceNumber flushed_ = 0;
    // The first sequence number of each memtable that awaits a flush.
    std::vector<rocksdb::SequenceNumber> sealed_;
};

// Flushes and compactions keep a core busy for seconds, on all nodes at the same time.
// RocksDB's own low priority would starve them on a busy node, until writes stall.
class YieldingListener final : public rocksdb::EventListener {
  public:
    void OnFlushBegin(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& /*info*/) override {
        runtime::real::lower_thread_priority();
    }
    void OnCompactionBegin(rocksdb::DB* /*db*/,
                           const rocksdb::CompactionJobInfo& /*info*/) override {
        runtime::real::lower_thread_priority();
    }
};

// The state that tasks on the blocking pool share. It may outlive the Store.
struct Database {
    std::shared_ptr<HealthListener> listener;
    std::unique_ptr<rocksdb::Env> env;
    std::shared_ptr<rocksdb::Cache> blocks;
    std::unique_ptr<rocksdb::DB> db;
    std::unique_ptr<TombstoneSweeper> sweeper;  // destroyed before db
    std::unique_ptr<TableScrub> scrub;          // also destroyed before db
    std::atomic<bool> resuming{false};

    // Converts the status of a read, and records damage.
    Result<void> check_read(const rocksdb::Status& status) const {
        // A read that was refused because this thread must not block counts first, whichever status
        // RocksDB has turned it into.
        TRY(NonBlockingReads::check());
        if (is_damage(status)) {
            listener->record_damage();
        }
        return to_result(status);
    }
    // Whether more tables would soon slow writes down.
    [[nodiscard]] bool is_near_write_stall() const {
        std::string text;
        int tables = 0;
        if (db->GetProperty(rocksdb::DB::Properties::kNumFilesAtLevelPrefix + "0", &text)) {
            (void)std::from_chars(text.data(), text.data() + text.size(), tables);
        }
        return tables + kMaxWriteBuffers >= kSlowingTables;
    }
    // Blocks. It waits on the listener and not in RocksDB, because the listener hides from RocksDB
    // that a flush has found no space.
    Result<void> flush() const {
        rocksdb::FlushOptions at_once;
        at_once.wait = false;
        at_once.allow_write_stall = true;
        const rocksdb::SequenceNumber last = db->GetLatestSequenceNumber();
        while (listener->health() != Health::kFailed) {
            if (listener->health() == Health::kFull || !is_near_write_stall()) {
                const std::uint64_t failed = listener->failed_flushes();
                const rocksdb::Status asked = db->Flush(at_once);
                if (asked.ok()) return listener->wait_flushed(last, failed);
                if (!asked.IsTryAgain()) return to_result(asked);
            }
            TRY(listener->wait_for_compaction());
        }
        return to_result(Health::kFailed);
    }
    // Blocks. DB::VerifyChecksum() would skip the filters and the cached parts of an index, so each
    // file is verified separately.
    Result<void> verify() const {
        TRY(to_result(db->DisableFileDeletions()));
        std::vector<rocksdb::LiveFileMetaData> tables;
        db->GetLiveFilesMetaData(&tables);
        const rocksdb::Options options = tuned_to_verify(env.get());
        rocksdb::Status status;
        for (const rocksdb::LiveFileMetaData& table : tables) {
            const std::string path = table.directory + "/" + table.relative_filename;
            status = rocksdb::VerifySstFileChecksum(options, rocksdb::EnvOptions(), path);
            if (!status.ok()) break;
        }
        status.UpdateIfOk(db->EnableFileDeletions());
        return check_read(status);
    }
};

class RocksBatch final : public Batch {
  public:
    explicit RocksBatch(TombstoneSweeper* sweeper) : sweeper_(sweeper) {}
    void put(std::string_view key, std::string_view value) override {
        check(batch_.Put(slice(key), slice(value)));
    }
    void erase(std::string_view key) override {
        check(batch_.Delete(slice(key)));
        sweeper_->record_erase(key);
    }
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
    TombstoneSweeper* sweeper_;
    rocksdb::WriteBatch batch_;
};

class RocksIterator final : public Iterator {
  public:
    RocksIterator(const Database* database, rocksdb::ReadOptions options, std::string_view end)
        : database_(database), end_(end), bound_(end_), meter_(database->sweeper.get(), end_) {
        if (!end_.empty()) options.iterate_upper_bound = &bound_;
        options.auto_readahead_size = false;  // it suits only scans that never go backwards
        it_.reset(database->db->NewIterator(options));
    }
    void seek(std::string_view key) override { meter_.seek(*it_, key); }
    void seek_for_prev(std::string_view key) override { it_->SeekForPrev(slice(key)); }
    void next() override { meter_.next(*it_); }
    void prev() override { it_->Prev(); }
    [[nodiscard]] bool valid() const override { return it_->Valid() && NonBlockingReads::check(); }
    [[nodiscard]] std::string_view key() const override { return view(it_->key()); }
    [[nodiscard]] std::string_view value() const override { return view(it_->value()); }
    [[nodiscard]] Result<void> status() const override {
        return database_->check_read(it_->status());
    }

  private:
    const Database* database_;
    const std::string end_;
    const rocksdb::Slice bound_;  // it_ points to it
    TombstoneMeter meter_;
    std::unique_ptr<rocksdb::Iterator> it_;
};

Result<std::optional<std::string>> get_from(const Database& database,
                                            const rocksdb::ReadOptions& options,
                                            std::string_view key) {
    std::string value;
    const rocksdb::Status status = database.db->Get(options, slice(key), &value);
    if (status.IsNotFound() && NonBlockingReads::check()) {
        return std::nullopt;
    }
    TRY(database.check_read(status));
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

    std::unique_ptr<Batch> batch() override {
        return std::make_unique<RocksBatch>(database_->sweeper.get());
    }

    Result<void> write(Batch& batch) override {
        const Health health = database_->listener->health();
        if (health == Health::kFull) resume_in_background();
        TRY(to_result(health));
        if (!database_->listener->has_free_memtable()) {
            TRY(stall());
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
            record_stall();
        }
        return to_result(status);
    }

    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override {
        return get_from(*database_, rocksdb::ReadOptions(), key);
    }

    [[nodiscard]] Result<std::optional<std::string>> peek(std::string_view key) const override {
        rocksdb::ReadOptions in_memory;
        in_memory.read_tier = rocksdb::kBlockCacheTier;
        std::string value;
        const rocksdb::Status status = database_->db->Get(in_memory, slice(key), &value);
        if (status.IsNotFound()) return std::nullopt;
        // RocksDB also uses an empty value for "it may exist".
        if (!status.ok() || value.empty()) return fail(Code::kUnavailable, "not in memory");
        return value;
    }
    [[nodiscard]] bool is_behind() const override {
        const bool is_slowed = property("rocksdb.actual-delayed-write-rate") > 0 ||
                               property("rocksdb.is-write-stopped") > 0;
        const bool is_behind = database_->listener->is_behind(is_slowed);
        if (stalls_ != nullptr) count_wait(is_behind);
        return is_behind;
    }
    void resize_cache(std::uint64_t bytes) override { database_->blocks->SetCapacity(bytes); }

    std::shared_ptr<const Snapshot> snapshot() const override {
        return std::make_shared<RocksSnapshot>(database_.get());
    }

    runtime::Task<Result<void>> flush() override {
        auto work = [database = database_] { return database->flush(); };
        co_return co_await runtime::run_blocking(&world_->pool, std::move(work));
    }

    // It marks the files above the last level. A failure reaches the listener like that of any
    // compaction.
    void suggest_compaction() override {
        rocksdb::DB& db = *database_->db;
        db.SuggestCompactRange(db.DefaultColumnFamily(), nullptr, nullptr).PermitUncheckedError();
    }

    runtime::Task<Result<void>> verify() override {
        auto work = [database = database_] { return database->verify(); };
        co_return co_await runtime::run_blocking(&world_->pool, std::move(work),
                                                 runtime::WorkKind::kBackground);
    }

    [[nodiscard]] Result<std::shared_ptr<TableSet>> pin_tables() const override {
        auto set = std::make_shared<TableSet>();
        TRY(database_->check_read(pin_tables_of(database_->db.get(), set.get())));
        return set;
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
    Result<void> stall() {
        const runtime::Time began = world_->clock.now();
        auto waited = database_->listener->wait_for_memtable();
        if (stalls_ != nullptr) {
            ++stalls_->writes;
            stalls_->us += static_cast<std::uint64_t>((world_->clock.now() - began).count());
        }
        return waited;
    }
    // Adds to the stall metrics the time for which is_behind() is true. A writer that gets true
    // waits, and asks again.
    void count_wait(bool is_behind) const {
        if (!is_behind && !behind_at_) return;
        const runtime::Time now = world_->clock.now();
        if (behind_at_) {
            stalls_->us += static_cast<std::uint64_t>((now - *behind_at_).count());
        } else {
            ++stalls_->writes;
        }
        behind_at_ = is_behind ? std::optional(now) : std::nullopt;
    }
    // Called after a slow write. RocksDB's statistics show whether it was stalled.
    void record_stall() {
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
            (void)flushed;  // the listener's health shows the outcome
            database->resuming.store(false);
        };
        world_->pool.post(std::move(work), runtime::WorkKind::kWaits);
    }

    runtime::World* world_;
    std::shared_ptr<Database> database_;
    Stalls* stalls_;
    std::uint64_t stalled_us_ = 0;                    // of this store, as far as stalls_ has it
    mutable std::optional<runtime::Time> behind_at_;  // when is_behind() last said so
    runtime::Time next_resume_{INT64_MIN};
};

// With create_if_missing RocksDB would start afresh beside the tables of a store that lost its
// CURRENT file.
Result<void> check_current_file(rocksdb::Env* env, const std::string& path) {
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

}  // namespace

Result<std::unique_ptr<Store>> open_rocksdb(runtime::World* world, const std::string& path,
                                            Options options, rocksdb::Env* env,
                                            std::shared_ptr<runtime::Drive> drive) {
    auto database = std::make_shared<Database>();
    database->listener = std::make_shared<HealthListener>();
    database->env = env_on_drive(std::move(drive));
    const bool is_on_drive = database->env != nullptr;
    if (!is_on_drive) database->env = guarded_env(env);
    rocksdb::Options tuning = tuned(options, database->env.get());
    if (is_on_drive) tune_for_drive(&tuning);
    database->blocks =
        tuning.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()->block_cache;
    tuning.listeners.push_back(database->listener);
    tuning.listeners.push_back(std::make_shared<YieldingListener>());
    database->sweeper = std::make_unique<TombstoneSweeper>(&tuning);
    TRY(check_current_file(tuning.env, path));
    rocksdb::DB* db = nullptr;
    rocksdb::Status opened;
    try {
        opened = rocksdb::DB::Open(tuning, path, &db);
    } catch (const std::system_error& error) {
        // The first store of a process starts three threads that all share. RocksDB does not free a
        // store whose opening throws, so what that store points to must stay too.
        std::ignore = database->env.release();
        std::ignore = database->sweeper.release();
        return runtime::real::thread_error(error.code());
    }
    if (!opened.ok()) {
        Error error = to_error(opened);
        // RocksDB has created this directory itself, so a missing file was lost.
        if ((opened.IsNotFound() || opened.IsInvalidArgument()) && !is_cut_off(opened)) {
            error.code = Code::kCorrupt;
        }
        return std::unexpected(std::move(error));
    }
    database->db.reset(db);
    database->sweeper->start(db, [listener = database->listener] {
        return listener->health() == Health::kGood && !listener->is_damaged();
    });
    // RocksDB's own log is off, so everything that it has now is in tables.
    database->listener->record_flushed(db->GetLatestSequenceNumber());
    database->scrub = std::make_unique<TableScrub>(
        db, ScrubPace(), [listener = database->listener] { listener->record_damage(); });
    return std::make_unique<RocksStore>(world, std::move(database), options.stalls);
}

}  // namespace hamster::kv
