// Reads a stored record (a header, a payload and a trailer) into newly allocated memory, and hashes
// the payload. It is an optimization for reading shard data: a drive that runs its I/O on its own
// threads (Drive::guard()) does all of this in one call on such a thread and hands the buffer over,
// whereas File::read() would have to copy it. May be called from any event loop.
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

// Where a record lies in a file: three consecutive ranges, beginning at `offset`.
struct RecordLayout {
    std::uint64_t offset = 0;
    std::size_t head_bytes = 0;
    std::size_t payload_bytes = 0;
    std::size_t tail_bytes = 0;
    // A read-ahead hint: on a hard disk, this range is prefetched into the page cache first.
    FileRange ahead{};

    [[nodiscard]] std::size_t bytes() const { return head_bytes + payload_bytes + tail_bytes; }
};

struct RecordBytes {
    base::Buffer payload;
    std::vector<std::byte> frame;  // the head, then the tail
    std::uint64_t hash = 0;        // XXH3 of the payload
};

// nullopt if the file ends before the record does. Errors are those of File::read().
using FramedRead = Result<std::optional<RecordBytes>>;
Task<FramedRead> read_framed(File* file, RecordLayout framing);

// A File that may implement read_framed() more cheaply than through read().
class FramingFile : public File {
  public:
    virtual Task<FramedRead> read_framed(RecordLayout framing) = 0;
    // Whether timed writes on the file's drive take as long as on a hard disk.
    [[nodiscard]] virtual bool is_on_slow_device() const = 0;
};
// Whether timed writes on the file's drive take as long as on a hard disk. Returns nullopt if the
// file cannot tell.
std::optional<bool> is_on_slow_device(const File* file);
// For implementations of `FramingFile`: the fallback through File::read(), and the step that splits
// the bytes that were read.
Task<FramedRead> read_and_unframe(File* file, RecordLayout framing);
std::optional<RecordBytes> unframe(base::Buffer all, RecordLayout framing);

}  // namespace hamster::runtime
