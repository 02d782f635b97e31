#include "sites/token.h"

#include <algorithm>

#include "base/encoding.h"
#include "crypto/digest.h"

namespace hamster::sites {

namespace {

constexpr std::string_view kSiteTokenPrefix = "hamster-site-";
constexpr char kSiteTokenFormat = 1;
constexpr std::size_t kSiteTokenBytes = 1 + 16 + 16 + 8 + 32;
constexpr std::size_t kSiteTokenCheckBytes = 5;  // so that base64 has no spare bits

std::string with_token_check(const std::string& bytes) {
    return bytes + crypto::sha256(base::as_bytes(bytes)).substr(0, kSiteTokenCheckBytes);
}

}  // namespace

std::string SiteToken::secret_key() const { return base::hex_encode(secret.bytes()); }

std::string write_site_token(const SiteToken& token) {
    std::string bytes(1, kSiteTokenFormat);
    bytes += token.pairing.view();
    bytes += token.cluster.view();
    base::put_be64(bytes, token.generation);
    bytes += base::as_text(token.secret.bytes());
    return std::string(kSiteTokenPrefix) +
           base::base64url_encode(base::as_bytes(with_token_check(bytes)));
}

Result<SiteToken> read_site_token(std::string_view text) {
    constexpr std::string_view kBlanks = " \t\r\n";
    text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
    text = text.substr(0, text.find_last_not_of(kBlanks) + 1);
    if (!text.starts_with(kSiteTokenPrefix)) {
        return fail(Code::kInvalid,
                    "this is no token of a site: `hamster site pair URL` at the first site prints "
                    "one, which begins with hamster-site-");
    }
    const std::string all =
        base::base64url_decode(text.substr(kSiteTokenPrefix.size())).value_or("");
    const std::string bytes =
        all.substr(0, all.size() - std::min(all.size(), kSiteTokenCheckBytes));
    if (with_token_check(bytes) != all) {
        return fail(Code::kInvalid, "the token is cut off or mistyped: copy all of it again");
    }
    if (bytes.size() != kSiteTokenBytes || bytes.front() != kSiteTokenFormat) {
        return fail(Code::kInvalid, "the token is of a later release: upgrade this site first");
    }
    const base::Bytes raw = base::as_bytes(bytes);
    SiteToken token{.generation = base::get_be64(&raw[33])};
    std::ranges::copy(raw.subspan(1, 16), token.pairing.raw.begin());
    std::ranges::copy(raw.subspan(17, 16), token.cluster.raw.begin());
    std::ranges::copy(raw.subspan(41), token.secret.raw.begin());
    return token;
}

}  // namespace hamster::sites
