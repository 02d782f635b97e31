// A seed allocates millions of small handlers, frames and messages, all on one thread. The linker
// (--wrap) puts a free list per size in front of operator new.
// What is large, or finds the arena used up, goes to jemalloc.
#include <sys/mman.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <new>

extern "C" {
void* __real__Znwm(std::size_t bytes);
void __real_free(void* memory);

// The next seed needs the same pages again: jemalloc keeps them.
extern const char* malloc_conf;
const char* malloc_conf = "dirty_decay_ms:-1,thp:always,tcache_max:1048576";
}

namespace {

constexpr std::size_t kGrainBytes = alignof(std::max_align_t);
constexpr std::size_t kMaxBlockBytes = 4608;    // a page of a simulated disk fits
constexpr std::size_t kSlabBytes = 32U << 10U;  // holds blocks of one size
constexpr std::size_t kArenaBytes = 512U << 20U;

struct Block {
    Block* next;
};

alignas(4096) std::array<std::byte, kArenaBytes> arena;
std::array<std::uint16_t, kArenaBytes / kSlabBytes> grains_of_slab;
std::size_t used_slabs = 0;
std::array<Block*, kMaxBlockBytes / kGrainBytes + 1> free_blocks;  // by grains

void push(void* memory, std::size_t grains) {
    free_blocks[grains] = new (memory) Block{free_blocks[grains]};
}

[[gnu::noinline]] bool add_slab(std::size_t grains) {
    if (used_slabs == grains_of_slab.size()) return false;
    if (used_slabs == 0) (void)::madvise(arena.data(), arena.size(), MADV_HUGEPAGE);
    std::byte* const slab = &arena[used_slabs * kSlabBytes];
    grains_of_slab[used_slabs++] = static_cast<std::uint16_t>(grains);
    const std::size_t bytes = grains * kGrainBytes;
    for (std::size_t i = kSlabBytes / bytes; i-- > 0;) push(slab + i * bytes, grains);
    return true;
}

// Null: jemalloc has to do it.
void* take(std::size_t bytes) {
    if (bytes == 0 || bytes > kMaxBlockBytes) return nullptr;
    const std::size_t grains = (bytes + kGrainBytes - 1) / kGrainBytes;
    if (free_blocks[grains] == nullptr && !add_slab(grains)) return nullptr;
    Block* const block = free_blocks[grains];
    free_blocks[grains] = block->next;
    __builtin_prefetch(block->next);
    return block;
}

void give_back(void* memory) {
    const std::uintptr_t offset =
        reinterpret_cast<std::uintptr_t>(memory) - reinterpret_cast<std::uintptr_t>(arena.data());
    if (offset >= kArenaBytes) return __real_free(memory);
    push(memory, grains_of_slab[offset / kSlabBytes]);
}

}  // namespace

extern "C" {

// operator new, and operator delete without and with a size.
void* __wrap__Znwm(std::size_t bytes) {
    void* const block = take(bytes);
    return block != nullptr ? block : __real__Znwm(bytes);
}
void __wrap__ZdlPv(void* memory) { give_back(memory); }
void __wrap__ZdlPvm(void* memory, std::size_t /*bytes*/) { give_back(memory); }

void __wrap_free(void* memory) { give_back(memory); }
}
