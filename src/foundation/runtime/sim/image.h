// The bytes of a simulated file, stored as sparse 4 KiB pages. Copies share their pages until one
// is written, so snapshots are cheap. A page is a hole (absent from the map), allocated but zero (a
// null pointer), or data. Tests can also flip bits and mark sectors as unreadable.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>

#include "base/bytes.h"

namespace hamster::runtime::sim {

inline constexpr std::uint64_t kPage = 4096;
inline constexpr std::uint64_t kSector = 512;

class Image {
  public:
    [[nodiscard]] std::uint64_t size() const { return size_; }
    [[nodiscard]] std::uint64_t mapped_pages() const { return pages_.size(); }
    // Pages a write or reservation of this range would have to add.
    [[nodiscard]] std::uint64_t missing_pages(std::uint64_t offset, std::uint64_t length) const;

    // Fewer bytes than asked only at the end.
    std::size_t read(std::uint64_t offset, base::MutableBytes out) const;
    void write(std::uint64_t offset, base::Bytes bytes);       // grows the size
    void zero(std::uint64_t offset, std::uint64_t length);     // what is mapped; keeps the size
    void reserve(std::uint64_t offset, std::uint64_t length);  // maps; grows the size
    void punch(std::uint64_t offset, std::uint64_t length);    // unmaps; keeps the size
    void resize(std::uint64_t size);
    void grow(std::uint64_t size);     // never shrinks
    void flip_bit(std::uint64_t bit);  // of mapped data; a hole stays a hole

    // Makes the sector that holds this byte unreadable, until all of it is written, zeroed, punched
    // or truncated. Returns false if it lies in a hole or beyond the end.
    bool make_unreadable(std::uint64_t offset);
    void make_readable() { unreadable_.clear(); }
    [[nodiscard]] bool is_readable(std::uint64_t offset, std::uint64_t length) const;

  private:
    using Page = std::array<std::byte, kPage>;
    std::byte* own(std::uint64_t page);  // for writing
    void renew_sectors(std::uint64_t offset, std::uint64_t length);

    std::uint64_t size_ = 0;
    std::map<std::uint64_t, std::shared_ptr<Page>> pages_;
    std::set<std::uint64_t> unreadable_;  // offsets of sectors
};

}  // namespace hamster::runtime::sim
