// Helpers for all listings: encoding-type=url, continuation tokens, and the position at which the
// next page begins. A common prefix that one page has listed is skipped by the next. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "meta/view/view.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"
#include "s3/wire/xml.h"

namespace hamster::s3::ops {

inline constexpr std::uint32_t kMaxListed = 1000;  // keys, versions, uploads or parts of one page

// Whether the request has encoding-type=url. Fails with InvalidArgument for any other value.
S3Result<bool> wants_url_encoding(const RequestHead& head);

// Form encoding as AWS does it in listings: letters, digits and - . _ * / stay, a space becomes +.
void append_listing_encoded(std::string& out, std::string_view text);

// Writes keys and prefixes into a listing, URL-encoded if the client requested that.
class ListingText {
  public:
    explicit ListingText(bool url) : url_(url) {}
    void element(XmlWriter& xml, std::string_view name, std::string_view value);
    // Writes the element only if `value` is not empty.
    void optional_element(XmlWriter& xml, std::string_view name, std::string_view value);
    // Writes a <CommonPrefixes> element for each prefix.
    void common_prefixes(XmlWriter& xml, const std::vector<std::string>& prefixes);
    [[nodiscard]] bool url() const { return url_; }

  private:
    bool url_;
    std::string scratch_;
};

// Where the next page of a listing begins.
struct Position {
    std::string after;
    bool is_prefix = false;  // skip all that starts with `after`
    bool operator==(const Position&) const = default;
};
// Returns a continuation token, opaque to clients: base64 of a version byte, the kind and the
// position.
std::string make_token(const Position& position);
// Returns nullopt if it is not such a token.
std::optional<Position> read_token(std::string_view token);

// Returns the position after a key that the client names (marker, start-after, key-marker). If the
// key lies inside a common prefix, the listing goes on after that whole prefix, which has been
// listed before it.
Position position_after_key(std::string_view key, std::string_view prefix,
                            std::string_view delimiter);

}  // namespace hamster::s3::ops
