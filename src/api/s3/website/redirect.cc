#include "s3/website/redirect.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "base/encoding.h"
#include "s3/front/forwarded.h"

namespace hamster::s3::website {

namespace {

// Before a fragment, and after the query that `target` may have.
std::string with_query_of(const RequestHead& head, std::string target) {
    if (head.raw_query.empty()) return target;
    const std::size_t end = std::min(target.find('#'), target.size());
    target.insert(end, (target.find('?') < end ? "&" : "?") + head.raw_query);
    return target;
}

// Empty: the browser stays where it is, which only it knows behind a proxy.
std::string origin_of(const proto::Website::Redirect& to, const RequestHead& head,
                      const Settings& settings) {
    if (to.protocol().empty() && to.host().empty()) return {};
    const std::string own = is_encrypted(head, settings.proxies) ? "https" : "http";
    const std::string& protocol = to.protocol().empty() ? own : to.protocol();
    std::string_view host = head.header("host").value_or("");
    if (protocol != own) host = without_port(host);
    if (!to.host().empty()) host = to.host();
    return fmt::format("{}://{}", protocol, host);
}

// A replacement is a piece of a URL: sites put `#!/` and `?page=` there.
Reply follow(const proto::Website::Redirect& to, std::size_t prefix_bytes,
             const VerifiedRequest& request, const Settings& settings) {
    std::string path = request.head().raw_path;
    if (to.has_key()) {
        path = "/" + to.key();
    } else if (to.has_key_prefix()) {
        path = "/" + to.key_prefix() + base::uri_encode(request.key().substr(prefix_bytes), true);
    }
    return redirect_to(
        to.status() == 0 ? 301 : static_cast<int>(to.status()),
        with_query_of(request.head(), origin_of(to, request.head(), settings) + path));
}

}  // namespace

Reply redirect_to(int status, std::string_view target) {
    constexpr std::string_view kUnsafe = "\\\"<>";
    std::string location;
    for (const char c : target) {
        // To a browser `//a` is the host `a`, and so are `/\a` and `/<tab>/a`.
        const auto byte = static_cast<unsigned char>(c);
        if (byte <= ' ' || byte > '~' || kUnsafe.contains(c) || (c == '/' && location == "/")) {
            location += fmt::format("%{:02X}", byte);
        } else {
            location += c;
        }
    }
    Reply reply;
    reply.status = status;
    reply.header("Location", std::move(location));
    return reply;
}

Reply redirect_to_folder(const VerifiedRequest& request) {
    return redirect_to(302, with_query_of(request.head(), request.head().raw_path + "/"));
}

std::optional<Reply> redirect_by_rules(const proto::Website& site, const VerifiedRequest& request,
                                       const Settings& settings, int error) {
    if (site.has_redirect_all()) return follow(site.redirect_all(), 0, request, settings);
    for (const proto::Website::Rule& rule : site.rules()) {
        if (std::cmp_equal(rule.if_error(), error) && request.key().starts_with(rule.if_prefix())) {
            return follow(rule.redirect(), rule.if_prefix().size(), request, settings);
        }
    }
    return std::nullopt;
}

}  // namespace hamster::s3::website
