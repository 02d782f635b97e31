// Reads the answers on one connection, one after the other. Whoever uses it writes the requests and
// sets the deadlines. After an error it is of no use. One loop.
#pragma once

#include <cstddef>
#include <memory>

#include "http/answer_parser.h"
#include "runtime/world.h"

namespace hamster::http {

class Connection {
  public:
    // `input_bytes`: how much it reads at once. A large head gets more.
    explicit Connection(std::unique_ptr<runtime::Stream> stream,
                        std::size_t input_bytes = 64U << 10U)
        : stream_(std::move(stream)), input_(input_bytes) {}

    [[nodiscard]] runtime::Stream& stream() const { return *stream_; }
    // A Breaker::Watch of its stream. It is dropped before the stream.
    void keep_watch(std::shared_ptr<void> watch) { watch_ = std::move(watch); }

    // Of the next answer, once the last one was read to its end. kClosed, kTimeout, and as
    // AnswerParser.
    runtime::Task<Result<void>> read_head(bool may_have_body);
    // After a head with `Expect: 100-continue`, waits for the answer to begin. False: it is the
    // final one, and the body is not wanted. read_head() follows either way.
    runtime::Task<Result<bool>> is_told_to_continue();
    [[nodiscard]] const Head& head() const { return parser_.head(); }
    // The next piece, valid until the next call; empty at the end. A body that is cut is kClosed.
    runtime::Task<Result<base::Bytes>> read_body();

    // A byte has come since read_head() was called.
    [[nodiscard]] bool was_answered() const { return was_answered_; }
    [[nodiscard]] bool is_answer_done() const { return parser_.is_done() || has_ended_; }
    // The answer was read to its end, nothing follows it, and the server waits for more.
    [[nodiscard]] bool is_reusable() const;
    // After the answer to CONNECT.
    Result<std::unique_ptr<runtime::Stream>> into_tunnel() &&;

  private:
    Result<AnswerParser::Piece> parse();
    // 0 at the end of the stream.
    runtime::Task<Result<std::size_t>> fill();

    std::unique_ptr<runtime::Stream> stream_;
    std::shared_ptr<void> watch_;
    AnswerParser parser_;
    base::Buffer input_;
    std::size_t used_ = 0;  // of input_
    bool was_answered_ = false;
    bool has_ended_ = false;
};

}  // namespace hamster::http
