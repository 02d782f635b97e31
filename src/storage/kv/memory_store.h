// The in-memory implementation of `Store`, which stands in for RocksDB in the simulator. All rows
// live in an immutable balanced tree whose versions share their nodes, so a snapshot is a pointer,
// and a write never disturbs a reader. flush() writes the whole content to one file on the
// simulated disk. It is private to this module.
#pragma once

#include <atomic>
#include <compare>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "kv/store.h"

namespace hamster::kv {

// A view of a key, ordered as its bytes are. Most comparisons end at `head`.
struct TreeKey {
    explicit TreeKey(std::string_view key);
    std::strong_ordering operator<=>(const TreeKey&) const = default;

    std::uint64_t head = 0;  // the first eight bytes, big-endian, filled up with zeros
    std::string_view bytes;
};

struct TreeRow {
    std::string key;
    std::string value;
};

// A treap: a search tree by key and a heap by priority. Priorities are a hash of the key, so the
// same keys give the same tree whatever the order of writes. Nodes never change once linked.
struct TreeNode;
using Tree = std::shared_ptr<const TreeNode>;
struct TreeNode {
    TreeKey key;  // of `row`
    Tree left;
    Tree right;
    std::uint64_t priority = 0;
    std::shared_ptr<const TreeRow> row;  // shared by the copies that writes below it make
};

Tree tree_put(const Tree& tree, std::string key, std::string value);
Tree tree_erase_range(const Tree& tree, std::string_view from, std::string_view to);
// Largest file open() reads, in bytes: a simulation, not a database.
inline constexpr std::size_t kMaxMemoryFileBytes = 1ULL << 30;

class MemoryStore final : public Store {
  public:
    MemoryStore(runtime::World* world, std::string path, const Options& options = {})
        : world_(world),
          path_(std::move(path)),
          reads_at_flush_(options.reads_at_flush),
          rows_read_(options.rows_read),
          scan_faults_(options.scan_faults) {}

    std::unique_ptr<Batch> batch() override;
    Result<void> write(Batch& batch) override;
    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override;
    // Fails for a quarter of the keys, so that the simulator also exercises the callers' slow path.
    [[nodiscard]] Result<std::optional<std::string>> peek(std::string_view key) const override;
    [[nodiscard]] bool is_behind() const override;
    std::shared_ptr<const Snapshot> snapshot() const override;
    runtime::Task<Result<void>> flush() override;
    // Reads nothing, because open() has already read the whole file.
    runtime::Task<Result<void>> verify() override {
        if (is_damaged_) co_return fail(Code::kCorrupt, path_ + ": a part of it is damaged");
        co_return Result<void>{};
    }
    [[nodiscard]] std::uint64_t disk_bytes() const override;
    [[nodiscard]] std::uint64_t unflushed_bytes() const override;
    [[nodiscard]] bool is_damaged() const override { return is_damaged_; }

    // Takes the content of a file that flush() wrote. Fails with kCorrupt if it does not verify.
    // With `opens_damaged`, a wrong checksum only marks the store as damaged.
    Result<void> load(std::string_view content, bool opens_damaged = false);

  private:
    [[nodiscard]] Tree tree() const;
    // Reads the file that the last flush wrote. Fails with kCorrupt if it is damaged.
    runtime::Task<Result<void>> read_back();

    runtime::World* world_;
    std::string path_;
    const bool reads_at_flush_;
    std::uint64_t* const rows_read_;  // these two as in Options
    const ScanFaults* const scan_faults_;
    std::atomic<bool> is_damaged_{false};
    mutable std::mutex mutex_;  // reads come from any thread
    Tree tree_;
    std::uint64_t disk_bytes_ = 0;
    std::uint64_t written_bytes_ = 0;  // by all batches so far
    std::uint64_t flushed_bytes_ = 0;  // how many of those bytes are flushed
    std::optional<Error> failed_;      // a flush failed: what is on the disk is not known
};

// "HAMKV\0\0\1", count, then length-prefixed keys and values, then XXH3-64 of all before it.
std::string encode_tree(const Tree& tree);
// If `is_summed` is false, the checksum is not verified.
Result<Tree> decode_tree(std::string_view content, bool is_summed = true);

}  // namespace hamster::kv
