// The configuration for bootstrapping a cluster without join tokens: the addresses from `-peers`,
// and the join secret (HAMSTER_JOIN_SECRET) by which those nodes authenticate each other.
// forming_policy.h decides what a node does with them. Nothing here does I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace hamster::cluster {

inline constexpr std::uint16_t kUsualClusterPort = 7946;
inline constexpr std::size_t kMaxPeers = 256;
inline constexpr std::size_t kMinJoinSecretBytes = 16;

struct PeerList {
    // host:port, sorted and unique; the first one founds the cluster
    std::vector<std::string> addresses;
    std::string secret;  // empty: this node answers no peer

    [[nodiscard]] bool has(std::string_view address) const;
    [[nodiscard]] std::string text() const;  // the addresses, with commas
    // Returns the entry for a machine or node name: `n1` and `n1.lan` both match n1.example.com.
    // Empty if none matches, or more than one.
    [[nodiscard]] std::string entry_called(std::string_view name) const;
    // Derives a node name from an entry's host name. Empty if it has none, or if that is not
    // unique.
    [[nodiscard]] std::string name_of(std::string_view entry) const;
};

// Parses the value of `-peers`: addresses that are separated by commas or spaces. An address
// without a port gets kUsualClusterPort.
Result<std::vector<std::string>> parse_peers(std::string_view text);

}  // namespace hamster::cluster
