// The wire format of the RPC protocol between nodes. Every message is a frame: a fixed header and a
// payload. This file encodes frames, and splits a received byte stream into them (`FrameReader`).
// The bytes are described in docs/formats/rpc.md. No I/O; usable on any thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "rpc/handler.h"

namespace hamster::rpc {

inline constexpr std::size_t kFrameHeaderBytes = 32;
// The largest frame, header included. A module that has more to send must split it. A Raft log
// entry is never split: the largest allowed one fits (wal/wal.h), although no entry that large is
// created any more.
inline constexpr std::size_t kMaxControlFrame = 10 * 1024 * 1024;
inline constexpr std::size_t kMaxPayload = kMaxControlFrame - kFrameHeaderBytes;
// On a connection for shard data (Lane::kBodies), the payload of a request or response ends with
// the length of a body, which follows the frame. The frame's checksums do not cover the body, so
// the payload must carry a checksum for it.
inline constexpr std::size_t kBodyLengthBytes = 4;
inline constexpr std::size_t kMaxBody = 1024 * 1024;

enum class FrameKind : std::uint8_t {
    kHello = 1,    // the sender's identity; the first frame each way
    kRefuse = 2,   // instead of a Hello, or after it: why the sender closes
    kRequest = 3,  // wants exactly one kAnswer or kError with the same call id
    kAnswer = 4,
    kError = 5,
    kPost = 6,  // one-way
    kPing = 7,  // wants a kPong
    kPong = 8,
};

struct Frame {
    FrameKind kind = FrameKind::kPing;
    std::uint8_t flags = 0;  // none is defined: sent as 0, ignored on receipt
    Method method{};         // of a request or post, else 0
    std::uint64_t call = 0;  // of a request and its response, else 0
    std::string payload{};
    bool operator==(const Frame&) const = default;
    [[nodiscard]] std::size_t bytes() const { return kFrameHeaderBytes + payload.size(); }
};

using FrameHeaderBytes = std::array<std::byte, kFrameHeaderBytes>;

// Returns the header of a frame. The payload must not be longer than kMaxPayload.
FrameHeaderBytes encode_header(const Frame& frame);
// Returns the header and the payload in one string.
std::string encode_frame(const Frame& frame);
void add_body_length(std::string* payload, std::size_t length);
// Removes the body length from the end of the payload, and returns it. Fails with kCorrupt or
// kTooLarge.
Result<std::size_t> take_body_length(std::string* payload);

// Splits received bytes into frames. Read into spare(), report the count to received(), and call
// next() until it has no frame. Buffers at most twice the largest frame.
class FrameReader {
  public:
    // Returns the buffer for the next read, which is never empty. Every other call invalidates it.
    base::MutableBytes spare();
    void received(std::size_t n);
    // Returns the next complete frame, or nullopt if there is none yet. Fails with kCorrupt for
    // foreign or damaged bytes, kTooLarge if the announced length exceeds the maximum, and
    // kUnsupported for an unknown frame version or kind. After an error nothing more can be read.
    Result<std::optional<Frame>> next();
    // Moves bytes that were received after the last frame into `out`, as many as fit. Returns their
    // number.
    std::size_t take(base::MutableBytes out);

  private:
    std::vector<std::byte> buffer_;  // begin_..end_ was received and not yet taken
    std::size_t begin_ = 0;
    std::size_t end_ = 0;
};

}  // namespace hamster::rpc
