// Anybody may send a token. The input is tried as one, as its claims, and as keys.
#include <cstddef>
#include <cstdint>

#include "base/assert.h"
#include "base/encoding.h"
#include "iam/web_token.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    const std::string text(reinterpret_cast<const char*>(data), size);
    const auto part = [](const std::string& plain) {
        return base::base64url_encode(base::as_bytes(plain));
    };
    const auto keys = iam::parse_key_set(R"({"keys":[{"kty":"EC","crv":"P-256",)" + text + "}]}");
    const std::string claims = R"({"iss":"i","sub":"s","exp":1,)" + text + "}";
    for (const std::string& sent :
         {text, part(R"({"alg":"ES256"})") + "." + part(claims) + "." + part(text)}) {
        const auto token = iam::parse_web_token(sent);
        if (token && keys) HAMSTER_ASSERT(!iam::is_signed_by(*token, *keys));
    }
    (void)iam::key_set_url(text, "https://example.test");
    return 0;
}
