#include "kv/failing_store.h"

#include <utility>

#include "base/assert.h"

namespace hamster::kv {
namespace {

class AbsentIterator final : public Iterator {
  public:
    explicit AbsentIterator(Error why) : why_(std::move(why)) {}
    void seek(std::string_view /*key*/) override {}
    void seek_for_prev(std::string_view /*key*/) override {}
    void next() override { HAMSTER_ASSERT(false); }
    void prev() override { HAMSTER_ASSERT(false); }
    [[nodiscard]] bool valid() const override { return false; }
    [[nodiscard]] std::string_view key() const override { return {}; }
    [[nodiscard]] std::string_view value() const override { return {}; }
    [[nodiscard]] Result<void> status() const override { return std::unexpected(why_); }

  private:
    Error why_;
};

class AbsentSnapshot final : public Snapshot {
  public:
    explicit AbsentSnapshot(Error why) : why_(std::move(why)) {}
    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view /*key*/) const override {
        return std::unexpected(why_);
    }
    [[nodiscard]] std::unique_ptr<Iterator> iterate_below(std::string_view /*end*/) const override {
        return std::make_unique<AbsentIterator>(why_);
    }

  private:
    Error why_;
};

class AbsentStore final : public Store {
  public:
    explicit AbsentStore(Error why) : why_(std::move(why)) {}
    std::unique_ptr<Batch> batch() override { return std::make_unique<NullBatch>(); }
    Result<void> write(Batch& /*batch*/) override { return std::unexpected(why_); }
    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view /*key*/) const override {
        return std::unexpected(why_);
    }
    std::shared_ptr<const Snapshot> snapshot() const override {
        return std::make_shared<AbsentSnapshot>(why_);
    }
    runtime::Task<Result<void>> flush() override { co_return std::unexpected(why_); }
    runtime::Task<Result<void>> verify() override { co_return std::unexpected(why_); }
    [[nodiscard]] std::uint64_t disk_bytes() const override { return 0; }
    [[nodiscard]] std::uint64_t unflushed_bytes() const override { return 0; }
    [[nodiscard]] bool is_damaged() const override { return true; }

  private:
    Error why_;
};

}  // namespace

std::unique_ptr<Store> failing_store(Error why) {
    return std::make_unique<AbsentStore>(std::move(why));
}

}  // namespace hamster::kv
