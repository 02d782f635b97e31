#include "odd_headers.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "base/encoding.h"
#include "runtime/prng.h"

namespace hamster::simulation {

namespace {

constexpr std::string_view kMetadataHeader = "x-amz-meta-odd";
constexpr std::array<std::string_view, 8> kStored = {
    "cache-control", "content-disposition", "content-encoding", "content-language", "content-type",
    "expires",       kRedirectHeader,       kMetadataHeader};

std::string value_of(std::uint64_t number, std::string_view name) {
    auto random = runtime::Prng::split(number, name);
    std::string value(name == kRedirectHeader ? "/" : "caf");
    for (std::uint64_t i = random.below(8); i < 8; ++i) {
        // Commas and spaces part the tokens of Content-Encoding; some of the rest is UTF-8.
        constexpr std::string_view kUtf8 = "\xC3\xA9";
        if (random.below(3) == 0) {
            value += kUtf8;
        } else {
            value += static_cast<char>(random.below(2) == 0 ? 0x80 + random.below(0x80)
                                                            : 'a' + random.below(26));
        }
    }
    return value;
}

// User metadata beyond ASCII comes as an encoded word, which must say its character set truly.
std::string decoded(std::string_view value) {
    constexpr std::string_view kEnd = "?=";
    for (const std::string_view start : {"=?UTF-8?B?", "=?ISO-8859-1?B?"}) {
        if (!value.starts_with(start) || !value.ends_with(kEnd)) continue;
        value.remove_prefix(start.size());
        value.remove_suffix(kEnd.size());
        const auto bytes = base::base64_decode(value);
        const bool is_utf8 = bytes && base::is_valid_utf8(*bytes);
        return bytes && is_utf8 == (start == "=?UTF-8?B?") ? *bytes : "not what it says it is";
    }
    return std::string(value);
}

}  // namespace

// Every third object has all of them.
bool has_odd_headers(std::uint64_t number) { return number % 3 == 0; }

void add_odd_headers(std::uint64_t number, S3Request* request) {
    if (!has_odd_headers(number)) return;
    for (const std::string_view name : kStored) {
        request->headers.emplace_back(name, value_of(number, name));
    }
}

void add_odd_redirect(std::uint64_t number, S3Request* request) {
    if (!has_odd_headers(number)) return;
    request->headers.emplace_back(kRedirectHeader, value_of(number, kRedirectHeader));
}

std::string flaw_of_odd_headers(std::uint64_t number, const S3Reply& reply) {
    if (!has_odd_headers(number)) return {};
    for (const std::string_view name : kStored) {
        const std::string sent = value_of(number, name);
        const std::string came = reply.header(name);
        if ((name == kMetadataHeader ? decoded(came) : came) == sent) continue;
        return fmt::format("{} was sent as {} and came back as {}", name,
                           base::hex_encode(base::as_bytes(sent)),
                           base::hex_encode(base::as_bytes(came)));
    }
    return {};
}

}  // namespace hamster::simulation
