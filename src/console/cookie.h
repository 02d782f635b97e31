// Cookies that are sealed under the cluster secret: every node can open them, and nobody else can
// read or make one. Format: docs/formats/console.md.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "iam/keys.h"
#include "s3/front/request.h"

namespace hamster::console {

// Other programs on the same host can add cookies of the same name. So many are tried.
inline constexpr std::size_t kMaxCookiesTried = 8;

// The value of Set-Cookie. It names no path: the browser takes the folder of the request, which is
// api/ under whatever sub-path. Empty `content` deletes the cookie.
std::string set_cookie(const iam::KeyMaker& keys, std::string_view name, std::string_view content,
                       bool is_secure);

// The contents of all cookies of this name that were made by set_cookie().
std::vector<std::string> open_cookies(const iam::KeyMaker& keys, std::string_view name,
                                      const s3::RequestHead& head);

}  // namespace hamster::console
