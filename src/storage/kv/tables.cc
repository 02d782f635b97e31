#include "kv/tables.h"

#include <fmt/format.h>
#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/file_system.h>
#include <rocksdb/sst_file_reader.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/encoding.h"
#include "base/hash.h"
#include "kv/rocksdb_drive.h"
#include "kv/rocksdb_files.h"
#include "kv/rocksdb_options.h"

namespace hamster::kv {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

// No store gives this number to a later file.
constexpr std::string_view kCopiedManifest = "MANIFEST-000001";
constexpr std::string_view kCopiedCurrent = "MANIFEST-000001\n";
// The cache can be small: all reads go in key order, and need one block in each level.
constexpr std::uint64_t kCopyCacheBytes = 8 << 20;
constexpr int kCopyOpenTables = 40;
constexpr std::size_t kEntryTagBytes = 8;  // behind a key in a table: the type, then the sequence

Result<void> check_copy(const rocksdb::Status& status) {
    if (status.ok()) return {};
    const bool is_lost = is_damage(status) || status.IsNotFound();
    return fail(is_lost ? Code::kCorrupt : Code::kIo, "metadata tables: " + status.ToString());
}

class TextAsFile final : public rocksdb::FSSequentialFile {
  public:
    explicit TextAsFile(std::string_view text) : rest_(text) {}
    IOStatus Read(std::size_t bytes, const IOOptions& /*options*/, rocksdb::Slice* got, char* space,
                  IODebugContext* /*context*/) override {
        *got = rocksdb::Slice(space, rest_.copy(space, bytes));
        return Skip(bytes);
    }
    IOStatus Skip(std::uint64_t bytes) override {
        rest_.remove_prefix(std::min<std::size_t>(bytes, rest_.size()));
        return IOStatus::OK();
    }

  private:
    std::string_view rest_;
};

// Presents a set of tables as the directory of a store. That directory does not exist, so no other
// call of RocksDB can reach a file.
class SetAsStore final : public rocksdb::FileSystemWrapper {
  public:
    SetAsStore(const std::shared_ptr<FileSystem>& below, const PlacedTables& placed)
        : FileSystemWrapper(below), dir_(placed.path + "/(copy)") {
        texts_[dir_ + "/CURRENT"] = kCopiedCurrent;
        texts_[dir_ + "/" + std::string(kCopiedManifest)] = placed.set->manifest;
        for (const TableFile& table : placed.set->tables) {
            tables_[dir_ + "/" + table_name(table.number)] = placed.path + "/" + table.name;
        }
    }
    [[nodiscard]] const char* Name() const override { return "SetAsStore"; }
    [[nodiscard]] const std::string& dir() const { return dir_; }

    IOStatus NewSequentialFile(const std::string& path, const rocksdb::FileOptions& /*options*/,
                               std::unique_ptr<rocksdb::FSSequentialFile>* out,
                               IODebugContext* /*context*/) override {
        if (!texts_.contains(path)) return IOStatus::PathNotFound(path);
        *out = std::make_unique<TextAsFile>(texts_.at(path));
        return IOStatus::OK();
    }
    IOStatus NewRandomAccessFile(const std::string& path, const rocksdb::FileOptions& options,
                                 std::unique_ptr<rocksdb::FSRandomAccessFile>* out,
                                 IODebugContext* context) override {
        return target()->NewRandomAccessFile(real(path), options, out, context);
    }
    IOStatus GetFileSize(const std::string& path, const IOOptions& options, std::uint64_t* out,
                         IODebugContext* context) override {
        if (!texts_.contains(path)) return target()->GetFileSize(real(path), options, out, context);
        *out = texts_.at(path).size();
        return IOStatus::OK();
    }
    IOStatus FileExists(const std::string& path, const IOOptions& /*options*/,
                        IODebugContext* /*context*/) override {
        const bool is_there = texts_.contains(path) || tables_.contains(path);
        return is_there ? IOStatus::OK() : IOStatus::NotFound();
    }
    IOStatus GetChildren(const std::string& /*path*/, const IOOptions& /*options*/,
                         std::vector<std::string>* out, IODebugContext* /*context*/) override {
        out->clear();
        for (const auto& file : texts_) out->push_back(file.first.substr(dir_.size() + 1));
        for (const auto& file : tables_) out->push_back(file.first.substr(dir_.size() + 1));
        return IOStatus::OK();
    }

  private:
    [[nodiscard]] std::string real(const std::string& path) const {
        return tables_.contains(path) ? tables_.at(path) : path;
    }

    const std::string dir_;
    std::map<std::string, std::string_view> texts_;
    std::map<std::string, std::string> tables_;
};

class CopyIterator final : public Iterator {
  public:
    CopyIterator(rocksdb::DB* db, std::string_view end) : end_(end), bound_(end_) {
        rocksdb::ReadOptions options;
        if (!end_.empty()) options.iterate_upper_bound = &bound_;
        options.auto_readahead_size = false;
        options.fill_cache = false;
        it_.reset(db->NewIterator(options));
    }
    void seek(std::string_view key) override { it_->Seek(key); }
    void seek_for_prev(std::string_view key) override { it_->SeekForPrev(key); }
    void next() override { it_->Next(); }
    void prev() override { it_->Prev(); }
    [[nodiscard]] bool valid() const override { return it_->Valid(); }
    [[nodiscard]] std::string_view key() const override { return it_->key().ToStringView(); }
    [[nodiscard]] std::string_view value() const override { return it_->value().ToStringView(); }
    [[nodiscard]] Result<void> status() const override { return check_copy(it_->status()); }

  private:
    const std::string end_;
    const rocksdb::Slice bound_;  // it_ points to it
    std::unique_ptr<rocksdb::Iterator> it_;
};

// All entries of one table, also those that erase a key or are hidden by newer ones.
struct TableEntries {
    const rocksdb::Options* options = nullptr;
    std::string path;
    bool is_added = false;
    std::string smallest;
    std::unique_ptr<rocksdb::SstFileReader> reader;  // opened when the merge has come to `smallest`
    std::unique_ptr<rocksdb::Iterator> it;
    std::string_view key;
    std::uint64_t tag = 0;

    // Returns false at the end of the table.
    Result<bool> advance() {
        if (it) {
            it->Next();
        } else {
            reader = std::make_unique<rocksdb::SstFileReader>(*options);
            TRY(check_copy(reader->Open(path)));
            it = reader->NewTableIterator();
            if (!it) return fail(Code::kIo, path + " cannot be read");
            it->SeekToFirst();
        }
        if (!it->Valid()) {
            TRY(check_copy(it->status()));
            return false;
        }
        key = it->key().ToStringView();
        if (key.size() < kEntryTagBytes) return fail(Code::kCorrupt, path + " has a short key");
        tag = base::load_le64(base::as_bytes(key).last(kEntryTagBytes).data());
        key.remove_suffix(kEntryTagBytes);
        return true;
    }
};

// Merges the entries of the removed tables with those of the added ones. An entry that a compaction
// has only moved is in both, and cancels out.
class MergedChanges final : public KeyChanges {
  public:
    using Tables = std::vector<std::unique_ptr<TableEntries>>;
    MergedChanges(Tables tables, rocksdb::SequenceNumber known)
        : tables_(std::move(tables)), known_(known) {
        std::ranges::sort(tables_, std::ranges::greater(), &TableEntries::key);
    }

    Result<bool> read(std::uint64_t keys,
                      const std::function<Result<void>(std::string_view)>& visit) override {
        for (; keys > 0 && !tables_.empty(); --keys) {
            key_.assign(tables_.back()->key);
            std::uint64_t balance = 0;
            bool is_written = false;
            while (!tables_.empty() && tables_.back()->key == key_) {
                const TableEntries& table = *tables_.back();
                if (table.it) {
                    const std::uint64_t hash = base::xxh3_64(
                        base::as_bytes(table.it->value().ToStringView()), table.tag & 0xFFU);
                    balance = table.is_added ? balance + hash : balance - hash;
                    is_written = is_written || (table.tag >> 8U) > known_;
                }
                TRY(advance());
            }
            if (balance != 0 || is_written) {
                TRY(visit(key_));
            }
        }
        return tables_.empty();
    }

  private:
    // Advances the table with the smallest key, and sorts it in again. It moves past only the open
    // tables, of which each set has at most one per level.
    Result<void> advance() {
        TRY_ASSIGN(const bool has_more, tables_.back()->advance());
        if (!has_more) {
            tables_.pop_back();
            return {};
        }
        for (auto i = tables_.size() - 1; i > 0 && tables_[i]->key > tables_[i - 1]->key; --i) {
            std::swap(tables_[i], tables_[i - 1]);
        }
        return {};
    }

    Tables tables_;  // the smallest key last
    const rocksdb::SequenceNumber known_;
    std::string key_;
};

class RocksTableReader final : public TableReader {
  public:
    explicit RocksTableReader(PlacedTables placed)
        : placed_(std::move(placed)), below_(env_on_drive(placed_.drive)) {
        if (!below_) below_ = guarded_env(nullptr);
    }

    Result<void> open_set() {
        const auto files = std::make_shared<SetAsStore>(below_->GetFileSystem(), placed_);
        env_ = rocksdb::NewCompositeEnv(files);
        Options sizes;
        sizes.cache_bytes = kCopyCacheBytes;
        sizes.open_tables = kCopyOpenTables;
        options_ = tuned(sizes, env_.get());
        options_.create_if_missing = false;
        options_.skip_stats_update_on_db_open = true;
        options_.advise_random_on_open = false;
        rocksdb::DB* db = nullptr;
        TRY(check_copy(rocksdb::DB::OpenForReadOnly(options_, files->dir(), &db)));
        db_.reset(db);
        db->GetLiveFilesMetaData(&live_);
        std::ranges::sort(live_, {}, &rocksdb::LiveFileMetaData::file_number);
        // Compare the tables with the expected ones, because RocksDB ignores a last manifest record
        // that looks torn.
        const auto is_same = [](const rocksdb::LiveFileMetaData& a, const TableFile& b) {
            return a.file_number == b.number && a.size == b.bytes;
        };
        if (std::ranges::equal(live_, placed_.set->tables, is_same)) return {};
        return fail(Code::kCorrupt, "metadata tables: their manifest names other ones");
    }

    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override {
        std::string value;
        const rocksdb::Status status = db_->Get(rocksdb::ReadOptions(), key, &value);
        if (status.IsNotFound()) return std::nullopt;
        TRY(check_copy(status));
        return value;
    }
    [[nodiscard]] std::unique_ptr<Iterator> iterate_below(std::string_view end) const override {
        return std::make_unique<CopyIterator>(db_.get(), end);
    }
    [[nodiscard]] Result<void> verify(const TableFile& table) const override {
        return check_copy(rocksdb::VerifySstFileChecksum(tuned_to_verify(below_.get()),
                                                         rocksdb::EnvOptions(), path_of(table)));
    }
    [[nodiscard]] std::unique_ptr<KeyChanges> changes_since(
        const TableReader& before) const override {
        const auto& earlier = static_cast<const RocksTableReader&>(before);
        MergedChanges::Tables tables;
        add_own_tables(earlier, true, &tables);
        earlier.add_own_tables(*this, false, &tables);
        // The manifest's last sequence number would be wrong here: it includes writes that were
        // still in memory.
        rocksdb::SequenceNumber known = 0;
        for (const auto& table : earlier.live_) known = std::max(known, table.largest_seqno);
        return std::make_unique<MergedChanges>(std::move(tables), known);
    }

  private:
    [[nodiscard]] std::string path_of(const TableFile& table) const {
        return placed_.path + "/" + table.name;
    }
    void add_own_tables(const RocksTableReader& other, bool is_added,
                        MergedChanges::Tables* out) const {
        for (const TableFile& table : tables_only_in(*placed_.set, *other.placed_.set)) {
            const auto live = std::ranges::lower_bound(live_, table.number, {},
                                                       &rocksdb::LiveFileMetaData::file_number);
            TableEntries& entries = *out->emplace_back(std::make_unique<TableEntries>());
            entries.options = &options_;
            entries.path = path_of(table);
            entries.is_added = is_added;
            entries.smallest = live->smallestkey;
            entries.key = entries.smallest;
        }
    }

    const PlacedTables placed_;
    std::unique_ptr<rocksdb::Env> below_;
    std::unique_ptr<rocksdb::Env> env_;
    rocksdb::Options options_;
    std::unique_ptr<rocksdb::DB> db_;
    std::vector<rocksdb::LiveFileMetaData> live_;  // by number
};

}  // namespace

std::string table_name(std::uint64_t number) { return fmt::format("{:06}.sst", number); }

runtime::Task<Result<void>> write_manifest(runtime::Disk* disk, std::string dir,
                                           std::string manifest) {
    const std::string path = dir + "/" + std::string(kCopiedManifest);
    CO_TRY(co_await runtime::write_file(disk, path, std::move(manifest)));
    co_return co_await runtime::write_file(disk, dir + "/CURRENT", std::string(kCopiedCurrent));
}

Result<std::unique_ptr<TableReader>> TableReader::open(PlacedTables tables) {
    if (tables.path.empty()) return fail(Code::kUnsupported, "this disk has no table files");
    auto reader = std::make_unique<RocksTableReader>(std::move(tables));
    TRY(reader->open_set());
    return reader;
}

std::vector<TableFile> tables_only_in(const TableSet& set, const TableSet& other) {
    std::set<std::uint64_t> ids;
    for (const TableFile& table : other.tables) ids.insert(table.id);
    std::vector<TableFile> tables = set.tables;
    std::erase_if(tables, [&ids](const TableFile& table) { return ids.contains(table.id); });
    return tables;
}

std::uint64_t bytes_of(const std::vector<TableFile>& tables) {
    std::uint64_t bytes = 0;
    for (const TableFile& table : tables) bytes += table.bytes;
    return bytes;
}

}  // namespace hamster::kv
