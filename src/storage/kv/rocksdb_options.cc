#include "kv/rocksdb_options.h"

#include <rocksdb/cache.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdarg>
#include <cstdio>

#include "base/log.h"
#include "kv/rocksdb_formats.h"

static_assert(ROCKSDB_MAJOR * 100 + ROCKSDB_MINOR >= 910,
              "RocksDB 9.10 or later is needed: older ones can hide damage. Use `make build`");

namespace hamster::kv {
namespace {

constexpr unsigned kTablesOfShard = 64;  // at most, in a shard of the cache of open tables
constexpr int kCacheShardBits = 2;       // four shards, against contention of a few loops
// In a large store a get misses the cache for a block of the filter, of the index and of the rows.
// So each must be cheap to read: small, and not compressed or with LZ4 (docs/adr/0102).
constexpr std::size_t kMetadataBlockBytes = 4 << 10;  // of partitioned filters and indexes
constexpr std::size_t kTableBlockBytes = 8 << 10;     // fewer index entries than with 4 KiB
constexpr double kBloomBits = 10;                     // per key: about 1 % false positives
constexpr double kMemtableBloomShare = 0.02;          // of a memtable: about 10 bits per row
constexpr std::size_t kLogLineBytes = 1024;           // a longer message of RocksDB is truncated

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

rocksdb::BlockBasedTableOptions table_options(std::uint64_t cache_bytes) {
    rocksdb::BlockBasedTableOptions table;
    // Few shards and partitioned filters and indexes: by default the cache splits into pieces of
    // about 1 MiB, and a whole filter that fits none of them is read and checked again by every
    // get.
    table.block_cache = rocksdb::NewLRUCache(cache_bytes, kCacheShardBits);
    table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
    table.partition_filters = true;
    table.metadata_block_size = kMetadataBlockBytes;
    table.enable_index_compression = false;
    table.cache_index_and_filter_blocks = true;  // inside the cache's bound
    table.pin_l0_filter_and_index_blocks_in_cache = true;
    table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(kBloomBits));
    table.block_size = kTableBlockBytes;
    table.format_version = kTableFormat;
    table.checksum = rocksdb::kXXH3;
    return table;
}

}  // namespace

rocksdb::Options tuned(const Options& options, rocksdb::Env* env) {
    rocksdb::Options out;
    out.env = env;
    out.create_if_missing = true;
    out.paranoid_checks = true;
    out.flush_verify_memtable_count = true;
    out.compaction_verify_record_count = true;  // a scan that ends early replaces no table
    out.verify_sst_unique_id_in_manifest = true;
    out.fail_if_options_file_error = false;  // nobody reads that file, and the disk may be full
    out.max_open_files = options.open_tables;
    // Each shard of the table cache rounds its part up, so the default of 64 shards would keep up
    // to 64 files open whatever the limit is.
    out.table_cache_numshardbits =
        std::min(std::bit_width(static_cast<unsigned>(options.open_tables) / kTablesOfShard), 4);
    out.max_file_opening_threads = 1;  // RocksDB would start 15, and throw if one is refused
    out.max_background_jobs = options.background_jobs;
    out.write_buffer_size = options.write_buffer_bytes;
    // Never reached, because the store holds writes back itself. While RocksDB does so, it cannot
    // be asked to try a flush again.
    out.max_write_buffer_number = 3 * kMaxWriteBuffers;
    out.level0_slowdown_writes_trigger = kSlowingTables;
    // Most gets ask for new rows that do not exist yet. A Bloom filter spares them the search of
    // the memtable.
    out.memtable_whole_key_filtering = true;
    out.memtable_prefix_bloom_size_ratio = kMemtableBloomShare;
    out.avoid_flush_during_shutdown = true;  // a destructor does no I/O; flush() does
    out.max_bgerror_resume_count = 0;        // see HealthListener
    out.level_compaction_dynamic_level_bytes = true;
    // Each memtable has keys from the whole key space, so every fourth flush rewrites the whole
    // first level. With RocksDB's default size for it, 256 MiB, writes would get more expensive as
    // the store grows.
    out.max_bytes_for_level_base = 2 * options.write_buffer_bytes;
    // Tables are small in the upper levels, so that a compaction rewrites little, and large in the
    // last level, so that there are few.
    out.target_file_size_base = options.write_buffer_bytes;
    out.target_file_size_multiplier = 2;
    out.compression = rocksdb::kLZ4Compression;
    out.avoid_unnecessary_blocking_io = true;  // the last reader of a table does not delete it
    out.bytes_per_sync = 1 << 20;              // spreads the write-back of large tables
    // RocksDB would preallocate 4 MiB for a manifest. On a nearly full disk ext4 gives it all that
    // is left, and the next file gets nothing.
    out.allow_fallocate = false;
    out.max_manifest_file_size = 8 << 20;  // each copy of the tables holds it in memory
    out.info_log_level = rocksdb::WARN_LEVEL;
    out.info_log = std::make_shared<ForwardingLogger>();
    out.stats_dump_period_sec = 0;
    out.stats_persist_period_sec = 0;
    out.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table_options(options.cache_bytes)));
    return out;
}

rocksdb::Options tuned_to_verify(rocksdb::Env* env) {
    rocksdb::Options out = tuned({}, env);
    rocksdb::BlockBasedTableOptions table = table_options(0);
    table.metadata_cache_options.partition_pinning = rocksdb::PinningTier::kAll;
    out.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    return out;
}

}  // namespace hamster::kv
