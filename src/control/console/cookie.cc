#include "console/cookie.h"

#include <fmt/format.h>

#include <utility>

#include "base/encoding.h"

namespace hamster::console {

namespace {

std::string context_of_cookie(std::string_view name) {
    return "console cookie 1 " + std::string(name);
}

}  // namespace

std::string set_cookie(const iam::KeyMaker& keys, std::string_view name, std::string_view content,
                       bool is_secure) {
    std::string value = "; Max-Age=0";
    if (!content.empty()) {
        const std::string context = context_of_cookie(name);
        const auto sealed =
            keys.secrets->seal(keys.random, base::as_bytes(content), base::as_bytes(context));
        value = base::base64url_encode(base::as_bytes(sealed.bytes));
    }
    return fmt::format("{}={}; HttpOnly; SameSite=Strict{}", name, value,
                       is_secure ? "; Secure" : "");
}

std::vector<std::string> open_cookies(const iam::KeyMaker& keys, std::string_view name,
                                      const s3::RequestHead& head) {
    const std::string start = std::string(name) + "=";
    const std::string context = context_of_cookie(name);
    std::vector<std::string> contents;
    std::string_view rest = head.header("cookie").value_or("");
    for (std::size_t tried = 0; !rest.empty() && tried < kMaxCookiesTried;) {
        const std::size_t end = rest.find_first_of(";,");  // repeated headers are joined by commas
        const std::string_view cookie = s3::trimmed(rest.substr(0, end));
        rest = end == std::string_view::npos ? std::string_view() : rest.substr(end + 1);
        if (!cookie.starts_with(start)) continue;
        ++tried;
        const auto sealed = base::base64url_decode(cookie.substr(start.size()));
        if (!sealed) continue;
        auto content = keys.secrets->open(base::as_bytes(*sealed), base::as_bytes(context));
        if (content) contents.push_back(std::move(*content));
    }
    return contents;
}

}  // namespace hamster::console
