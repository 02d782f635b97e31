// Writes and reads the console's cookies, which are encrypted and authenticated ("sealed") with the
// cluster secret, the key that all members share. Every node can read them and nobody else can read
// or forge one, so a browser's session works on any node. The format is in docs/formats/console.md.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "iam/keys.h"
#include "s3/front/request.h"

namespace hamster::console {

// Other programs on the same host can set cookies of the same name, so up to this many are tried.
inline constexpr std::size_t kMaxCookiesTried = 8;

// Returns the value for Set-Cookie. It has no Path, so the browser uses the request's directory,
// which is api/ below whatever prefix a proxy adds. Empty `content` deletes the cookie.
std::string set_cookie(const iam::KeyMaker& keys, std::string_view name, std::string_view content,
                       bool is_secure);

// The contents of all cookies of this name that were made by set_cookie().
std::vector<std::string> open_cookies(const iam::KeyMaker& keys, std::string_view name,
                                      const s3::RequestHead& head);

}  // namespace hamster::console
