#include "http/proxy.h"

#include <algorithm>

#include "access/values.h"
#include "base/ascii_case.h"
#include "base/encoding.h"
#include "base/text.h"

namespace hamster::http {

namespace {

std::string_view without_final_dot(std::string_view name) {
    return name.ends_with('.') ? name.substr(0, name.size() - 1) : name;
}

// One entry of NO_PROXY, in lower case: *, a range, or a domain or an address with an optional
// port.
bool covers(std::string_view entry, const Origin& origin) {
    if (entry == "*") return true;
    const std::size_t colon = entry.rfind(':');
    if (colon != std::string_view::npos && (entry.find(':') == colon || entry.contains("]:"))) {
        if (base::parse_u64(entry.substr(colon + 1)) != origin.port) return false;
        entry = entry.substr(0, colon);
    }
    if (entry.starts_with('[') && entry.ends_with(']')) entry = entry.substr(1, entry.size() - 2);
    if (const auto address = access::parse_range(origin.host)) {
        const auto range = access::parse_range(entry);
        return range && access::contains(*range, *address);
    }
    if (entry.starts_with("*.")) entry.remove_prefix(1);
    if (entry.starts_with('.')) entry.remove_prefix(1);
    entry = without_final_dot(entry);
    const std::string_view host = without_final_dot(origin.host);
    return !entry.empty() && (host == entry || host.ends_with("." + std::string(entry)));
}

bool is_excepted(std::string_view list, const Origin& origin) {
    while (!list.empty()) {
        const std::size_t end = std::min(list.find_first_of(", \t"), list.size());
        if (covers(base::lower_case(list.substr(0, end)), origin)) return true;
        list.remove_prefix(std::min(end + 1, list.size()));
    }
    return false;
}

// [http://][USER[:PASSWORD]@]HOST[:PORT]
Result<Proxy> parse_proxy(std::string_view text) {
    if (const std::size_t end = text.find("://"); end != std::string_view::npos) {
        if (base::lower_case(text.substr(0, end)) != "http") {
            return fail(Code::kInvalid,
                        "the URL of a proxy must begin with http://, also for requests with https");
        }
        text.remove_prefix(end + 3);
    }
    Proxy proxy;
    if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
        auto login = base::uri_decode(text.substr(0, at));
        if (!login) return fail(Code::kInvalid, "write a % in the name or the password as %25");
        if (!login->contains(':')) *login += ':';
        proxy.authorization = "Basic " + base::base64_encode(base::as_bytes(*login));
        text.remove_prefix(at + 1);
    }
    TRY_ASSIGN(const Url url, parse_url("http://" + std::string(text)));
    proxy.origin = url.origin;
    return proxy;
}

}  // namespace

Proxies Proxies::from(const std::function<const char*(const char*)>& variable) {
    const auto first_of = [&variable](const char* lower, const char* upper) {
        for (const char* name : {lower, upper}) {
            const char* const value = variable(name);
            if (value != nullptr && *value != '\0')
                return std::string(base::trim_whitespace(value));
        }
        return std::string();
    };
    return {first_of("https_proxy", "HTTPS_PROXY"), first_of("http_proxy", "HTTP_PROXY"),
            first_of("no_proxy", "NO_PROXY")};
}

Result<std::optional<Proxy>> Proxies::choose(const Origin& origin) const {
    const std::string& named = origin.tls ? https : http;
    if (named.empty() || origin.is_loopback() || is_excepted(exceptions, origin)) {
        return std::nullopt;
    }
    auto proxy = parse_proxy(named);
    if (!proxy) return fail(std::move(proxy).error(), origin.tls ? "HTTPS_PROXY" : "HTTP_PROXY");
    return std::move(*proxy);
}

}  // namespace hamster::http
