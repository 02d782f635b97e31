// Parses and validates a network address of the form HOST:PORT, as an operator writes it in a flag
// or a setting. The host is an IP address, a DNS name, or the wildcard for all local addresses.
// Names are not resolved here: there is no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::base {

inline constexpr std::size_t kMaxAddressText = 255;  // bytes, with the port

struct Address {
    enum class Kind : std::uint8_t {
        kAny,  // all addresses of a machine: nothing, 0.0.0.0 or [::]
        kIp,
        kName,
    };
    Kind kind = Kind::kAny;
    std::string host = {};  // IPv6 in brackets, a name in lower case
    std::uint16_t port = 0;

    [[nodiscard]] std::string text() const;
    [[nodiscard]] bool is_loopback() const;
    // "n1" of "n1.example.com"; empty unless it is a name.
    [[nodiscard]] std::string first_label() const;
};

// Rejects port 0, and turns "localhost" into 127.0.0.1. Fails with kInvalid, and a context that
// quotes the text and says what is wrong.
Result<Address> parse_address(std::string_view text);

// Whether `text` is an address whose host is a name.
bool is_named_address(std::string_view text);

}  // namespace hamster::base
