// The memory of Buffers that hold exactly one slice, cut from huge pages. A direct write names each
// run of physical memory to the disk: a slice is then one run, not 64. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>

namespace hamster::base {

class SliceMemory {
  public:
    static constexpr std::size_t kSliceBytes = 256UL * 1024;
    static constexpr std::size_t kPageBytes = 8 * kSliceBytes;
    // Empty pages that stay for the next body: so many, and one for each page in use.
    static constexpr std::size_t kSparePages = 4;

    SliceMemory() = default;
    SliceMemory(const SliceMemory&) = delete;
    SliceMemory& operator=(const SliceMemory&) = delete;
    ~SliceMemory();  // all was given back

    // Null: the system has no memory.
    std::byte* take();
    void give_back(std::byte* slice);
    [[nodiscard]] std::size_t pages();

  private:
    std::mutex mutex_;
    // Pages with free slices, one bit for each. The lowest is filled first, so that others empty.
    std::map<std::byte*, std::uint8_t> free_;
    std::size_t pages_ = 0;
    std::size_t empty_ = 0;  // of them
};

}  // namespace hamster::base
