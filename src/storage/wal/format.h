// Encodes and decodes the files of the write-ahead log, without I/O. The format is in
// docs/formats/wal.md.
//
// A file is one header block followed by groups. A group is the content of one durable write (group
// commit): it begins on a block boundary, holds whole records, and is the unit that can be torn.
// Every checksum is seeded with the file's number, its random salt and the offset. So no stale
// record of a recycled file, no misdirected write and no bytes that a client chose can pass
// verification.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "base/bytes.h"
#include "base/result.h"

namespace hamster::wal {

inline constexpr std::uint32_t kFormatVersion = 1;
inline constexpr std::size_t kGroupHeaderBytes = 32;
inline constexpr std::size_t kRecordHeaderBytes = 24;
inline constexpr std::size_t kRecordAlign = 8;

struct FileHeader {
    std::uint64_t file_number = 0;  // the file's number in the log; the first is 1, never reused
    std::uint64_t salt = 0;         // random; new each time that the file is reused
    std::uint64_t bytes = 0;        // of the file; 0: an earlier release made it

    bool operator==(const FileHeader&) const = default;
    [[nodiscard]] std::uint64_t seed() const;  // of every checksum in the file
};

// `block` is exactly base::kBlock long.
void encode_file_header(const FileHeader& header, base::MutableBytes block);
// Fails with kCorrupt if the block does not verify, and with kUnsupported if it has another
// version.
Result<FileHeader> decode_file_header(base::Bytes block);

// The trailer is the block after the last group of a finished file. It says that the next file
// exists.
void encode_trailer(std::uint64_t seed, std::uint64_t offset, base::MutableBytes block);
bool is_trailer(base::Bytes bytes, std::uint64_t seed, std::uint64_t offset);

// The sync mark is in the last block of the current file. It says that the groups up to `number`
// were complete and durable, so damage to them is not a torn write.
void encode_sync_mark(std::uint64_t seed, std::uint64_t offset, std::uint64_t number,
                      base::MutableBytes block);
// Returns the group number, or 0 if there is no sync mark.
std::uint64_t parse_sync_mark(base::Bytes bytes, std::uint64_t seed, std::uint64_t offset);

// kDropFrom and kReset are called markers. `seq` is the sequence number in the record's header.
enum class RecordKind : std::uint32_t {
    kData = 1,
    kDropFrom = 2,  // records >= seq written before this one are forgotten
    kReset = 3,     // everything before is forgotten; the log continues at seq
};

// Bytes one record takes inside a group.
constexpr std::uint64_t record_span(std::uint64_t payload_bytes) {
    return base::round_up(kRecordHeaderBytes + payload_bytes, kRecordAlign);
}

// Serialises one group into a buffer, padded to whole blocks with zeros.
class GroupWriter {
  public:
    // `out` is emptied and must have room for the padded group.
    GroupWriter(base::Buffer* out, std::uint64_t seed, std::uint64_t offset, std::uint64_t number);
    void add(RecordKind kind, std::uint64_t seq, base::Bytes payload);
    void finish();

  private:
    base::Buffer* out_;
    std::uint64_t seed_;
    std::uint64_t offset_;
    std::uint64_t number_;
    std::uint32_t records_ = 0;
};

struct GroupHeader {
    std::uint64_t number = 0;  // counts the groups of the log, across files
    std::uint64_t bytes = 0;   // header and records, without the padding
    std::uint32_t records = 0;
    [[nodiscard]] std::uint64_t padded() const { return base::round_up(bytes, base::kBlock); }
};

struct Record {
    RecordKind kind = RecordKind::kData;
    std::uint64_t seq = 0;
    base::Bytes payload;  // into the parsed bytes
};

// `bytes` begin at `offset` of the file. Returns nullopt if they do not begin with a group header.
std::optional<GroupHeader> parse_group_header(base::Bytes bytes, std::uint64_t seed,
                                              std::uint64_t offset);
// Whether a block that does not verify looks like the first one of this group. Only for messages.
bool resembles_group(base::Bytes bytes, std::uint64_t number, std::uint64_t first_seq);
// Verifies the records of a group (`bytes` hold at least header.bytes) and visits them in order.
// False as soon as one does not verify, or when the records break the rules of a group: all data
// with contiguous numbers, or one marker. Records already visited were valid.
bool parse_group(const GroupHeader& header, base::Bytes bytes, std::uint64_t seed,
                 std::uint64_t offset, const std::function<void(const Record&)>& visit);

}  // namespace hamster::wal
