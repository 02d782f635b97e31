// Which requests go through a proxy, as the environment says. Pure.
// See docs/reference/command-line.md#requests-to-other-services.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "http/url.h"

namespace hamster::http {

struct Proxy {
    Origin origin;
    std::string authorization;  // the value of Proxy-Authorization; empty: none
};

// The values of the three variables. They are judged only when a request needs them: a node that
// asks nobody must not fail over what was set for other programs.
struct Proxies {
    std::string https;
    std::string http;
    std::string exceptions;

    // `variable` answers null for one that is not set.
    static Proxies from(const std::function<const char*(const char*)>& variable);
    // nullopt: directly. kInvalid: the variable names no proxy that we can use.
    [[nodiscard]] Result<std::optional<Proxy>> choose(const Origin& origin) const;
};

}  // namespace hamster::http
