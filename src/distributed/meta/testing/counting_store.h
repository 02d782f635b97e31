// A store that counts how many rows are read from it. For tests.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "kv/store.h"

namespace hamster::meta::testing {

class CountingIterator final : public kv::Iterator {
  public:
    CountingIterator(std::unique_ptr<kv::Iterator> inner, std::uint64_t* reads)
        : inner_(std::move(inner)), reads_(reads) {}
    void seek(std::string_view key) override { counted()->seek(key); }
    void seek_for_prev(std::string_view key) override { counted()->seek_for_prev(key); }
    void next() override { counted()->next(); }
    void prev() override { counted()->prev(); }
    [[nodiscard]] bool valid() const override { return inner_->valid(); }
    [[nodiscard]] std::string_view key() const override { return inner_->key(); }
    [[nodiscard]] std::string_view value() const override { return inner_->value(); }
    [[nodiscard]] Result<void> status() const override { return inner_->status(); }

  private:
    kv::Iterator* counted() {
        ++*reads_;
        return inner_.get();
    }
    std::unique_ptr<kv::Iterator> inner_;
    std::uint64_t* reads_;
};

class CountingSnapshot final : public kv::Snapshot {
  public:
    CountingSnapshot(std::shared_ptr<const kv::Snapshot> inner, std::uint64_t* reads)
        : inner_(std::move(inner)), reads_(reads) {}
    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override {
        ++*reads_;
        return inner_->get(key);
    }
    [[nodiscard]] std::unique_ptr<kv::Iterator> iterate_below(std::string_view end) const override {
        return std::make_unique<CountingIterator>(inner_->iterate_below(end), reads_);
    }

  private:
    std::shared_ptr<const kv::Snapshot> inner_;
    std::uint64_t* reads_;
};

class CountingStore final : public kv::Store {
  public:
    CountingStore(kv::Store* inner, std::uint64_t* reads) : inner_(inner), reads_(reads) {}
    std::unique_ptr<kv::Batch> batch() override { return inner_->batch(); }
    Result<void> write(kv::Batch& batch) override { return inner_->write(batch); }
    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override {
        ++*reads_;
        return inner_->get(key);
    }
    std::shared_ptr<const kv::Snapshot> snapshot() const override {
        return std::make_shared<CountingSnapshot>(inner_->snapshot(), reads_);
    }
    runtime::Task<Result<void>> flush() override { return inner_->flush(); }
    runtime::Task<Result<void>> verify() override { return inner_->verify(); }
    [[nodiscard]] std::uint64_t disk_bytes() const override { return inner_->disk_bytes(); }
    [[nodiscard]] std::uint64_t unflushed_bytes() const override {
        return inner_->unflushed_bytes();
    }
    [[nodiscard]] bool is_damaged() const override { return inner_->is_damaged(); }

  private:
    kv::Store* inner_;
    std::uint64_t* reads_;
};

}  // namespace hamster::meta::testing
