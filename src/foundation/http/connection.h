// The receiving side of one HTTP/1.1 client connection: it owns the stream, buffers its input, and
// reads the responses one after the other. The caller writes the requests to stream() and sets the
// deadlines. After an error the connection must not be used again. Belongs to one event loop.
#pragma once

#include <cstddef>
#include <memory>

#include "http/response_parser.h"
#include "runtime/world.h"

namespace hamster::http {

class Connection {
  public:
    // `input_bytes` is the size of the read buffer, which grows for a large response head.
    explicit Connection(std::unique_ptr<runtime::Stream> stream,
                        std::size_t input_bytes = 64U << 10U)
        : stream_(std::move(stream)), input_(input_bytes) {}

    [[nodiscard]] runtime::Stream& stream() const { return *stream_; }
    // Takes ownership of the stream's AbortSignal::Watch, and destroys it before the stream.
    void keep_watch(std::shared_ptr<void> watch) { watch_ = std::move(watch); }

    // Reads the head of the next response. The previous one must have been read to its end. Fails
    // with kClosed, kTimeout or an error of `ResponseParser`.
    runtime::Task<Result<void>> read_head(bool may_have_body);
    // After sending `Expect: 100-continue`, waits for the response to begin. Returns false if it is
    // the final response, so that the body must not be sent. Call read_head() afterwards in either
    // case.
    runtime::Task<Result<bool>> await_continue();
    [[nodiscard]] const Head& head() const { return parser_.head(); }
    // Returns the next piece of the body, valid until the next call, or an empty one at the end. A
    // truncated body fails with kClosed.
    runtime::Task<Result<base::Bytes>> read_body();

    // Whether any byte has arrived since read_head() was called.
    [[nodiscard]] bool has_response_begun() const { return has_response_begun_; }
    [[nodiscard]] bool is_response_done() const { return parser_.is_done() || has_ended_; }
    // Whether the response was read to its end, no bytes follow it, and the server keeps the
    // connection alive.
    [[nodiscard]] bool is_reusable() const;
    // Releases the stream for use as a tunnel, after the response to CONNECT.
    Result<std::unique_ptr<runtime::Stream>> into_tunnel() &&;

  private:
    Result<ResponseParser::Piece> parse();
    // Reads more input, and returns the number of bytes, or 0 at the end of the stream.
    runtime::Task<Result<std::size_t>> fill();

    std::unique_ptr<runtime::Stream> stream_;
    std::shared_ptr<void> watch_;
    ResponseParser parser_;
    base::Buffer input_;
    std::size_t used_ = 0;  // the bytes of input_ that have been parsed
    bool has_response_begun_ = false;
    bool has_ended_ = false;  // the server has ended the body by closing the connection
};

}  // namespace hamster::http
