// Ordered key-value store, bytes to bytes, lexicographic. Two implementations that pass the same
// conformance tests: RocksDB (production) and in memory (simulation).
// No write-ahead log: what was written since the last flush() may be gone after a crash, always as
// a whole suffix of write() batches. Callers replay their own log from what they find.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/task.h"
#include "runtime/world.h"

namespace hamster::kv {

// Collected writes, applied atomically and in order. Not thread-safe.
class Batch {
  public:
    virtual ~Batch() = default;
    virtual void put(std::string_view key, std::string_view value) = 0;
    virtual void erase(std::string_view key) = 0;
    // [from, to). Prefer erase() for a few keys.
    virtual void erase_range(std::string_view from, std::string_view to) = 0;
    virtual void clear() = 0;
    [[nodiscard]] virtual std::size_t bytes() const = 0;
};

// Forward iteration over one snapshot. kCorrupt and kIo end it: check status() when valid() turned
// false. Views are valid until the next move.
class Iterator {
  public:
    virtual ~Iterator() = default;
    virtual void seek(std::string_view key) = 0;           // first key >= key
    virtual void seek_for_prev(std::string_view key) = 0;  // last key <= key
    virtual void next() = 0;
    virtual void prev() = 0;
    [[nodiscard]] virtual bool valid() const = 0;
    [[nodiscard]] virtual std::string_view key() const = 0;
    [[nodiscard]] virtual std::string_view value() const = 0;
    [[nodiscard]] virtual Result<void> status() const = 0;
};

// A point in time. Any thread. Must be destroyed before its store.
class Snapshot {
  public:
    virtual ~Snapshot() = default;
    [[nodiscard]] virtual Result<std::optional<std::string>> get(std::string_view key) const = 0;
    // Sees only the keys below `end`; empty: all. Name the end of a range here: else the step
    // behind its last row goes through all rows that were erased behind it, which may be millions.
    // In a store from open(), a second read confirms each move (checked_store.h).
    [[nodiscard]] virtual std::unique_ptr<Iterator> iterate_below(std::string_view end) const = 0;
    [[nodiscard]] std::unique_ptr<Iterator> iterate() const { return iterate_below({}); }
    // Several times faster: only the end is confirmed. For scans by which nothing is deleted, or
    // whose rows are checked against a sum.
    [[nodiscard]] virtual std::unique_ptr<Iterator> skim_below(std::string_view end) const {
        return iterate_below(end);
    }
    // A hint: get() has lately found a large value there. An iterator shows it without a copy.
    [[nodiscard]] virtual bool is_large(std::string_view /*key*/) const { return false; }
    // The reader has found that rows are missing. A store from open() is damaged from then on.
    virtual void note_damage() const {}
    [[nodiscard]] virtual bool is_store_damaged() const { return false; }
};

struct TableSet;  // tables.h

// One writer at a time (the control loop); reads and snapshots from any thread.
class Store {
  public:
    virtual ~Store() = default;
    virtual std::unique_ptr<Batch> batch() = 0;
    // Visible to later reads when it returns; durable only after a flush().
    virtual Result<void> write(Batch& batch) = 0;
    [[nodiscard]] virtual Result<std::optional<std::string>> get(std::string_view key) const = 0;
    // As get(), but it never waits for the disk. kUnavailable: only get() can tell.
    [[nodiscard]] virtual Result<std::optional<std::string>> peek(std::string_view key) const {
        return get(key);
    }
    // Whether a write() may soon have to wait for the disk. For the writer, who asks until it is
    // not.
    [[nodiscard]] virtual bool is_behind() const { return false; }
    // Changes Options::cache_bytes, as far as blocks take it.
    virtual void resize_cache(std::uint64_t /*bytes*/) {}
    virtual std::shared_ptr<const Snapshot> snapshot() const = 0;
    // Everything written before the call is durable when it returns. kNoSpace, kIo.
    virtual runtime::Task<Result<void>> flush() = 0;
    // Reads everything on the disk. kCorrupt, kIo: a part of it is damaged.
    virtual runtime::Task<Result<void>> verify() = 0;
    // The files with all that is flushed. They stay as long as the result, which must be destroyed
    // before the store. Blocking; any thread.
    [[nodiscard]] virtual Result<std::shared_ptr<TableSet>> pin_tables() const {
        return fail(Code::kUnsupported, "this store has no table files");
    }
    // Bytes on disk, and bytes not flushed yet. Estimates.
    [[nodiscard]] virtual std::uint64_t disk_bytes() const = 0;
    [[nodiscard]] virtual std::uint64_t unflushed_bytes() const = 0;
    // A read, or work in the background, has met files that are damaged or missing: some rows are
    // lost, until the store is replaced. Any thread.
    [[nodiscard]] virtual bool is_damaged() const = 0;
};

// RocksDB holds writes back while its flushes or compactions are too far behind.
struct Stalls {
    std::atomic<std::uint64_t> writes{0};
    std::atomic<std::uint64_t> us{0};  // for which they were held
};

class ScanFaults;  // scan_faults.h

struct Options {
    std::uint64_t cache_bytes = 64ULL << 20;         // of rows and of blocks, together
    std::uint64_t write_buffer_bytes = 16ULL << 20;  // memtable; flushed when full
    int open_tables = 512;                           // table files kept open
    Stalls* stalls = nullptr;  // grows with each stall, and outlives the store; may be null
    // The store in memory only: flush() first reads what it wrote before, as RocksDB does when it
    // merges tables, and meets the damage there.
    bool reads_at_flush = false;
    // The same: a wrong checksum is met by verify(), as that of a table which nobody reads.
    bool opens_damaged = false;
    // The same: it grows by one with each row that is read. Outlives the store; null: none.
    std::uint64_t* rows_read = nullptr;
    // The same: it makes scans miss rows. Outlives the store; null: none.
    ScanFaults* scan_faults = nullptr;
};

// Opens `dir` (relative to the data directory), creating it if absent. kCorrupt when the files are
// damaged. Picks RocksDB when the disk has real paths, the in-memory store otherwise.
runtime::Task<Result<std::unique_ptr<Store>>> open(runtime::World* world, std::string dir,
                                                   Options options);

}  // namespace hamster::kv
