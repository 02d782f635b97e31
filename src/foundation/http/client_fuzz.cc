// Any bytes as an answer, a URL, a redirect and the variables of proxies: no crash; an answer is
// the same however it is cut; a URL that is accepted cannot break the head of a request.
#include <optional>
#include <string>

#include "base/assert.h"
#include "http/request.h"

namespace {

using namespace hamster;

// Status, fields and body; nullopt: refused, or not complete.
std::optional<std::string> read_answer(std::string_view text, std::size_t step) {
    http::ResponseParser parser;
    std::string body;
    std::size_t used = 0;
    for (std::size_t arrived = 0; !parser.is_done();) {
        const auto piece = parser.take(base::as_bytes(text.substr(used, arrived - used)));
        if (!piece || (piece->taken == 0 && arrived == text.size())) return std::nullopt;
        if (piece->taken == 0) arrived = std::min(text.size(), arrived + step);
        used += piece->taken;
        body += base::as_text(piece->content);
    }
    (void)parser.head().find("Location");
    return std::to_string(parser.head().status) + parser.head().fields + body;
}

void check_url(const Result<http::Url>& url, const std::string& variable) {
    if (!url) return;
    HAMSTER_ASSERT(http::parse_url(url->text()) == url);
    http::Request request;
    request.url = *url;
    HAMSTER_ASSERT(http::head_of(request, nullptr).has_value());
    const auto proxy = http::Proxies{variable, variable, variable}.choose(url->origin);
    if (proxy && *proxy) HAMSTER_ASSERT(!url->origin.is_loopback());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(reinterpret_cast<const char*>(data), size);
    for (const char* start :
         {"", "HTTP/1.1 200 OK\r\n", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"}) {
        const std::string answer = start + text;
        const auto whole = read_answer(answer, answer.size());
        const auto cut = read_answer(answer, 1 + size % 7);
        HAMSTER_ASSERT(!whole || !cut || whole == cut);
    }
    const http::Url base{{true, "example.com", 443}, "/a/b?c"};
    check_url(base, text);
    check_url(http::parse_url("http://" + text), text);
    check_url(http::resolve_reference(base, text), text);
    return 0;
}
