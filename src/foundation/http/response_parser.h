// An incremental parser for HTTP/1.1 responses, built on Boost.Beast. The HTTP client feeds it the
// bytes as they arrive. It keeps the head (the status and the header fields), and returns the body
// as views into the input, without copying it. No I/O, and not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace hamster::http {

// This is generous because identity providers, and the gateways in front of them, send many long
// cookies and policy headers.
inline constexpr std::size_t kMaxHeadBytes = 256U << 10U;

struct Head {
    unsigned status = 0;
    std::optional<std::uint64_t> content_length;
    std::string fields;  // one line NAME:VALUE for each header field, as received

    // Returns the first field with this name, ignoring case.
    [[nodiscard]] std::optional<std::string_view> find(std::string_view name) const;
};

class ResponseParser {
  public:
    ResponseParser();
    ~ResponseParser();

    // Call this before each response. `may_have_body` is false for a response to HEAD or CONNECT,
    // whatever its header fields say.
    void begin(bool may_have_body);

    struct Piece {
        std::size_t taken = 0;  // bytes of the input that are used up; 0: it needs more
        base::Bytes content;    // of the body; a part of the input
    };
    // Parses some of the input. Call it again with the remainder until is_done(). It stops at the
    // end of the head, and skips 1xx responses. Fails with kCorrupt or kTooLarge.
    Result<Piece> take(base::Bytes input);

    [[nodiscard]] bool has_head() const;
    [[nodiscard]] bool is_done() const;
    // These three are valid once has_head() is true.
    [[nodiscard]] const Head& head() const { return head_; }
    [[nodiscard]] bool ends_with_connection() const;  // only a close ends the body
    [[nodiscard]] bool keeps_connection() const;      // keep-alive

  private:
    struct State;
    std::unique_ptr<State> state_;
    Head head_;
    bool may_have_body_ = true;
};

}  // namespace hamster::http
