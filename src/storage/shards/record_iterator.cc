#include "shards/record_iterator.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "base/assert.h"

namespace hamster::shards {

RecordIterator::RecordIterator(FileCache* files, SegmentRef segment, std::uint64_t from,
                               std::uint64_t to)
    : files_(files), segment_(std::move(segment)), at_(from), to_(to) {
    HAMSTER_ASSERT(from >= kSegmentStart && from % 8 == 0, from);
}

runtime::Task<Result<void>> RecordIterator::load() {
    start_ = at_ / base::kBlock * base::kBlock;
    const std::uint64_t want = std::min<std::uint64_t>(kWindowBytes, to_ - start_);
    if (buffer_.capacity() == 0) buffer_ = base::Buffer(kWindowBytes);
    buffer_.resize(want);
    CO_TRY_ASSIGN(const OpenFile file, co_await files_->open(segment_->file));
    CO_TRY_ASSIGN(const std::size_t size,
                  co_await salvage(file.get(), start_, buffer_.writable(), &bad_));
    buffer_.resize(size);
    last_ = size < want || start_ + want >= to_;
    co_return Result<void>();
}

bool RecordIterator::is_padded() const {
    constexpr std::uint64_t kSector = 512;
    const std::uint64_t end = base::round_up(at_, base::kBlock);
    if (end > start_ + buffer_.size()) return false;
    const auto are_zeros = [this](std::uint64_t from, std::uint64_t to) {
        static constexpr std::array<std::byte, base::kBlock> kZeros{};
        return std::memcmp(buffer_.data() + (from - start_), kZeros.data(), to - from) == 0;
    };
    return are_zeros(at_, end) && !are_zeros(at_ / kSector * kSector, at_);
}

runtime::Task<Result<std::optional<ScanRecord>>> RecordIterator::next() {
    while (at_ < to_) {
        const bool inside = at_ >= start_ && at_ < start_ + buffer_.size();
        if (!inside) {
            if (last_) break;
            CO_TRY(co_await load());
            if (at_ >= start_ + buffer_.size()) break;
        }
        const ScanStep step =
            scan_step(buffer_.bytes(), start_, at_, last_, segment_->id, segment_->generation);
        if (const auto* record = std::get_if<ScanRecord>(&step)) {
            at_ = record->next;
            co_return std::optional<ScanRecord>(*record);
        }
        if (const auto* skip = std::get_if<ScanSkip>(&step)) {
            at_ = skip->next;
            continue;
        }
        CO_TRY(co_await load());
    }
    co_return std::optional<ScanRecord>();
}

}  // namespace hamster::shards
