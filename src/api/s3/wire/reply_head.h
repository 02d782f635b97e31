// Serializes the status line and the headers of an HTTP response, and adds the standard ones: Date,
// Server, the request id and the framing. There is one ReplyHead per I/O loop, because it caches
// the text of the date for a second.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "s3/wire/reply.h"

namespace hamster::s3 {

struct ReplyFraming {
    std::uint64_t now_ms = 0;
    std::string_view request_id;  // our own: it is written as it is
    bool close = false;           // Connection: close
    bool ends_by_close = false;   // with `close`: no Content-Length
    bool keep_alive_1_0 = false;  // HTTP/1.0 client that asked to keep the connection
    // Omits `X-Content-Type-Options: nosniff`. A website is meant to run its stored scripts, and
    // browsers refuse one without a type if they get that header.
    bool allows_sniffing = false;
};

// Statuses that never have a body (RFC 9110).
inline bool is_bodyless(int status) { return status == 204 || status == 304 || status < 200; }

class ReplyHead {
  public:
    // Ends with the empty line. Control characters in values become spaces: no value can split
    // the reply.
    std::string write(const Reply& reply, const ReplyFraming& framing);

  private:
    std::uint64_t second_ = 0;
    std::string date_;
};

}  // namespace hamster::s3
