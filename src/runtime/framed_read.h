// Reads a payload and the bytes around it into new memory, and hashes the payload. A guarded drive
// does all that in one call on its own thread and hands the memory over, where File::read() would
// have to copy it. Any loop.
#pragma once

#include <optional>
#include <vector>

#include "runtime/world.h"

namespace hamster::runtime {

struct FileRange {
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;
    bool operator==(const FileRange&) const = default;
};

// Three ranges of a file, one behind the other.
struct Framing {
    std::uint64_t offset = 0;
    std::size_t head_bytes = 0;
    std::size_t payload_bytes = 0;
    std::size_t tail_bytes = 0;
    FileRange ahead{};  // advice: a hard disk is asked for this first, into the page cache

    [[nodiscard]] std::size_t bytes() const { return head_bytes + payload_bytes + tail_bytes; }
};

struct Framed {
    base::Buffer payload;
    std::vector<std::byte> frame;  // the head, then the tail
    std::uint64_t hash = 0;        // XXH3 of the payload
};

// nullopt: the file ends too early. Errors as of File::read().
using FramedRead = Result<std::optional<Framed>>;
Task<FramedRead> read_framed(File* file, Framing framing);

// A File that may have a cheaper way than read().
class FramingFile : public File {
  public:
    virtual Task<FramedRead> read_framed(Framing framing) = 0;
    [[nodiscard]] virtual bool is_on_slow_device() const = 0;
};
// Whether the timed writes of its drive take as long as on a hard disk. nullopt: it cannot tell.
std::optional<bool> is_on_slow_device(const File* file);
// For such a File: the way through read(), and its second half.
Task<FramedRead> read_and_unframe(File* file, Framing framing);
std::optional<Framed> unframe(base::Buffer all, Framing framing);

}  // namespace hamster::runtime
