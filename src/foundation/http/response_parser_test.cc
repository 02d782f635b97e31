#include "http/response_parser.h"

#include <gtest/gtest.h>

namespace hamster::http::answer_parser_test {
namespace {

// Feeds `answer` in pieces of `step` bytes as a connection would; answers the body.
std::string feed(ResponseParser* parser, std::string_view answer, std::size_t step) {
    std::string body;
    std::size_t used = 0;
    for (std::size_t arrived = 0; !parser->is_done();) {
        const auto piece = parser->take(base::as_bytes(answer.substr(used, arrived - used)));
        if (!piece) return piece.error().code == Code::kTooLarge ? "too large" : "error";
        used += piece->taken;
        body += base::as_text(piece->content);
        if (piece->taken > 0) continue;
        if (arrived == answer.size()) {
            return parser->has_head() && parser->ends_with_connection() ? body : "more needed";
        }
        arrived = std::min(answer.size(), arrived + step);
    }
    return body;
}

std::string body_of(std::string_view answer, std::size_t step, bool may_have_body = true) {
    ResponseParser parser;
    parser.begin(may_have_body);
    return feed(&parser, answer, step);
}

const std::string kOk = "HTTP/1.1 200 OK\r\n";

TEST(ResponseParser, BodiesHoweverTheyArrive) {
    const std::string chunked = kOk + "transfer-encoding: chunked\r\n\r\n";
    for (const std::size_t step : {1U, 2U, 3U, 7U, 1000U}) {
        EXPECT_EQ(body_of(kOk + "Content-Length: 5\r\n\r\nhello", step), "hello");
        EXPECT_EQ(body_of(chunked + "3;x=y\r\nabc\r\nA\r\n0123456789\r\n0\r\nT: 1\r\n\r\n", step),
                  "abc0123456789");
        EXPECT_EQ(body_of(chunked + "0\r\n\r\n", step), "");
        EXPECT_EQ(body_of(kOk + "\r\nto the end", step), "to the end");
        EXPECT_EQ(
            body_of("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" +
                        kOk + "Content-Length: 1\r\n\r\nx",
                    step),
            "x");
        EXPECT_EQ(body_of(kOk + "Content-Length: 6\r\n\r\nhello", step), "more needed");
        EXPECT_EQ(body_of(kOk + "Content-Length: 99999999999\r\n\r\nhello", step), "more needed");
        EXPECT_EQ(body_of(chunked + "3\r\nabcd\r\n0\r\n\r\n", step), "error");
        EXPECT_EQ(body_of("HTTP/1.1 204 No Content\r\n\r\n", step), "");
        EXPECT_EQ(body_of(kOk + "Content-Length: 5\r\n\r\n", step, false), "");
    }
}

TEST(ResponseParser, Heads) {
    ResponseParser parser;
    feed(&parser, "HTTP/1.1 503 Slow Down\r\nConnection: close\r\nX:  y:z \r\nx: 2\r\n\r\nbody", 9);
    EXPECT_EQ(parser.head().status, 503U);
    EXPECT_EQ(parser.head().find("x"), "y:z");
    EXPECT_EQ(parser.head().find("y"), std::nullopt);
    EXPECT_FALSE(parser.keeps_connection());
    EXPECT_EQ(body_of(kOk, 99), "more needed");
    for (const std::string& bad : {std::string("SSH-2.0-x\r\n\r\n"), std::string(100'000, 'x'),
                                   kOk + "no colon\r\n\r\n", kOk + "Content-Length: x\r\n\r\n",
                                   kOk + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n"}) {
        EXPECT_EQ(body_of(bad, 99), "error");
    }
}

TEST(ResponseParser, HeadsMayBeLargeButEnd) {
    std::string many;
    while (many.size() <= kMaxHeadBytes) many += "Set-Cookie: " + std::string(990, 'x') + "\r\n";
    for (const std::size_t step : {1004U, 4096U, 1'000'000U}) {
        EXPECT_EQ(body_of(kOk + "X: " + std::string(200'000, 'x') + "\r\n\r\nx", step), "x");
        EXPECT_EQ(body_of(kOk + many + "\r\n", step), "too large");
        EXPECT_EQ(body_of(kOk + "Transfer-Encoding: chunked\r\n\r\n0\r\n" + many, step),
                  "too large");
    }
}

}  // namespace
}  // namespace hamster::http::answer_parser_test
