#include "base/slice_memory.h"

#include <sys/mman.h>

#include <bit>
#include <vector>

#include "base/assert.h"

namespace hamster::base {

namespace {

constexpr std::uint8_t kAllFree = 0xFF;
constexpr std::size_t kHugePage = SliceMemory::kPageBytes;

std::size_t offset_in_page(const std::byte* memory) {
    return reinterpret_cast<std::uintptr_t>(memory) % kHugePage;
}

// Where the system has no huge pages, it is made of ordinary ones.
std::byte* map_page() {
    void* const mapped =
        ::mmap(nullptr, 2 * kHugePage, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (mapped == MAP_FAILED) return nullptr;
    auto* const both = static_cast<std::byte*>(mapped);
    const std::size_t before = (kHugePage - offset_in_page(both)) % kHugePage;
    std::byte* const page = both + before;
    if (before > 0) (void)::munmap(both, before);
    (void)::munmap(page + kHugePage, kHugePage - before);
    (void)::madvise(page, kHugePage, MADV_HUGEPAGE);
    return page;
}

}  // namespace

SliceMemory::~SliceMemory() {
    HAMSTER_ASSERT(empty_ == pages_, empty_, pages_);
    for (const auto& [page, bits] : free_) (void)::munmap(page, kHugePage);
}

std::byte* SliceMemory::take() {
    const std::lock_guard lock(mutex_);
    if (free_.empty()) {
        std::byte* const page = map_page();
        if (page == nullptr) return nullptr;
        free_.emplace(page, kAllFree);
        ++pages_;
        ++empty_;
    }
    auto& [page, bits] = *free_.begin();
    if (bits == kAllFree) --empty_;
    const auto number = static_cast<unsigned>(std::countr_zero(bits));
    std::byte* const slice = page + number * kSliceBytes;
    bits &= static_cast<std::uint8_t>(~(1U << number));
    if (bits == 0) free_.erase(free_.begin());
    return slice;
}

void SliceMemory::give_back(std::byte* slice) {
    const auto bit = static_cast<std::uint8_t>(1U << (offset_in_page(slice) / kSliceBytes));
    std::vector<std::byte*> unused;
    std::unique_lock lock(mutex_);
    std::uint8_t& bits = free_[slice - offset_in_page(slice)];
    HAMSTER_ASSERT((bits & bit) == 0);
    bits |= bit;
    if (bits == kAllFree) ++empty_;
    for (auto at = free_.end(); empty_ > kSparePages + (pages_ - empty_);) {
        if ((--at)->second != kAllFree) continue;
        unused.push_back(at->first);
        at = free_.erase(at);
        --pages_;
        --empty_;
    }
    lock.unlock();
    for (std::byte* const page : unused) (void)::munmap(page, kHugePage);
}

std::size_t SliceMemory::pages() {
    const std::lock_guard lock(mutex_);
    return pages_;
}

}  // namespace hamster::base
