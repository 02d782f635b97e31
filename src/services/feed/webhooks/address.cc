#include "feed/webhooks/address.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "access/values.h"
#include "base/encoding.h"

namespace hamster::feed {

namespace {

constexpr std::size_t kMaxWebhookUrlBytes = 4096;

constexpr std::string_view kLinkLocalRanges[] = {
    "169.254.0.0/16",      "fe80::/10",
    "64:ff9b::a9fe:0/112",  // the first one, through NAT64
    "fd00:ec2::/32",        // AWS
    "fd20:ce::254",         // Google
    "168.63.129.16",        // Azure
    "100.100.100.200",      // Alibaba
    "192.0.0.192",          // Oracle
};

}  // namespace

Result<WebhookAddress> parse_webhook_url(std::string_view text) {
    if (text.size() > kMaxWebhookUrlBytes) {
        return fail(Code::kInvalid,
                    fmt::format("the URL has more than {} bytes", kMaxWebhookUrlBytes));
    }
    WebhookAddress address;
    std::string plain(text);
    if (const std::size_t scheme_end = text.find("://"); scheme_end != std::string_view::npos) {
        const std::size_t begin = scheme_end + 3;
        const std::string_view authority =
            text.substr(0, text.find_first_of("/?#", begin)).substr(begin);
        if (const std::size_t at = authority.rfind('@'); at != std::string_view::npos) {
            auto login = base::uri_decode(authority.substr(0, at));
            if (!login) return fail(Code::kInvalid, "write a % in the name or the password as %25");
            address.login = login->contains(':') ? *login : *login + ":";
            plain.erase(begin, at + 1);
        }
    }
    TRY_ASSIGN(address.url, http::parse_url(plain));
    return address;
}

std::string shown_url(const http::Url& url) {
    return url.origin.text() + (url.target == "/" ? "" : "/...");
}

Result<void> refuse_link_local(std::string_view address) {
    std::string_view host = address.substr(0, address.rfind(':'));
    if (host.starts_with('[')) host = host.substr(1, host.find_first_of("%]") - 1);
    const auto parsed = access::parse_range(host);
    const auto has_it = [&parsed](std::string_view text) {
        const auto range = access::parse_range(text);
        return parsed && range && access::contains(*range, *parsed);
    };
    if (std::ranges::none_of(kLinkLocalRanges, has_it)) return {};
    return fail(Code::kInvalid,
                fmt::format("{} is link-local, or serves the metadata of a cloud. If the receiver "
                            "is really there, name its URL on a node, with -data-dir",
                            host));
}

}  // namespace hamster::feed
