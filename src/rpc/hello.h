// How a connection begins, and how errors travel: the payloads of Hello, Refuse and Error frames.
// Pure; any thread. The bytes are described in docs/formats/rpc.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "rpc/handler.h"

namespace hamster::rpc {

// The versions of the protocol (what kinds of frames mean) that a node speaks, both ends included.
struct VersionRange {
    std::uint16_t min = 1;
    std::uint16_t max = 1;
    bool operator==(const VersionRange&) const = default;
};

// Whom the side that dials looks for. Another node may stand there, of another cluster: the mark
// shows it whether both are run by the same people.
struct Sought {
    static constexpr std::size_t kMarkBytes = 16;
    static constexpr std::size_t kMaxName = 63;
    base::NodeId node;
    std::string mark;  // kMarkBytes
    std::string name;
    bool operator==(const Sought&) const = default;
};

// The last recoveries that a node's metadata has been through, oldest first. Nodes whose last ones
// differ get no connection.
struct EpochStep {
    std::uint64_t id = 0;
    std::uint64_t at_ms = 0;
    bool operator==(const EpochStep&) const = default;
};
using Epoch = std::vector<EpochStep>;
inline constexpr std::size_t kMaxEpochSteps = 48;
bool is_same_epoch(const Epoch& a, const Epoch& b);

// In which files a node runs: docs/adr/0069. The numbers are sent.
enum class Provenance : std::uint8_t {
    kOriginal = 0,
    kCopied = 1,
    kIsolated = 2,  // it gets a connection only with its like
};

struct Hello {
    VersionRange versions;
    base::ClusterId cluster;
    base::NodeId node;
    Lane lane = Lane::kControl;
    std::optional<Sought> sought = std::nullopt;  // older releases do not say it
    Epoch epoch{};                                // nor this
    Provenance provenance = Provenance::kOriginal;
    bool operator==(const Hello&) const = default;
};

// A later version may append fields: what follows the known ones is ignored, up to this length.
inline constexpr std::size_t kMaxHelloBytes = 1024;

std::string encode_hello(const Hello& hello);
Result<Hello> decode_hello(std::string_view payload);

// The highest version both speak. The error says what the other side should know: another cluster
// (kDenied) or no common version (kUnsupported).
Result<std::uint16_t> agree(const Hello& ours, const Hello& theirs);

// A longer context is cut.
inline constexpr std::size_t kMaxContextBytes = 1024;

std::string encode_error(const Error& error);
// kCorrupt when the payload is no error at all. A code not known here becomes kUnknownOutcome,
// which claims nothing.
Result<Error> decode_error(std::string_view payload);

}  // namespace hamster::rpc
