// Writes the headers and the central directory of a ZIP archive, for streaming: it never seeks back
// (PKWARE's APPNOTE.TXT 6.3.10). The caller sends the data of the entries itself. Nothing is
// compressed, and ZIP64 is used only where a number needs it. No I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

namespace hamster::console {

struct ZipEntry {
    std::string name;  // UTF-8; that of a folder ends with a slash
    std::uint64_t size = 0;
    std::uint64_t modified_ms = 0;
};

// The archive consists of all strings that the methods return, in call order, with the data of each
// entry between those of begin() and end().
class ZipWriter {
  public:
    std::string begin(ZipEntry entry);
    // `crc`: CRC-32 of the data.
    std::string end(std::uint32_t crc);
    // Call it repeatedly after the last entry. It returns the next piece of the central directory,
    // or "" when the archive is complete.
    std::string finish();

    // What it keeps in memory until the end.
    [[nodiscard]] std::uint64_t directory_bytes() const { return directory_bytes_; }

  private:
    [[nodiscard]] std::string trailer() const;

    ZipEntry entry_;
    std::uint64_t entry_offset_ = 0;
    std::uint64_t offset_ = 0;  // of the next entry, and at last of the directory
    std::uint64_t entries_ = 0;
    std::deque<std::string> directory_;
    std::uint64_t directory_bytes_ = 0;
    bool is_complete_ = false;
};

}  // namespace hamster::console
