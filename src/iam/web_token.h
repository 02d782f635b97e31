// Tokens of OpenID providers (RFC 7519) and the keys that sign them (RFC 7517). Pure. Nothing in a
// token says where its keys are to be found: `jku`, `jwk` and `x5u` are not read.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/web_signature.h"
#include "iam/fault.h"
#include "proto/records.pb.h"
#include "s3/auth/rights.h"

namespace hamster::iam {

// As it claims to be.
struct WebToken {
    std::string algorithm;
    std::string key_id;
    std::string signed_text;
    std::string signature;
    std::string issuer;
    std::string subject;
    std::vector<std::string> audiences;
    double not_before_s = 0;
    double expires_s = 0;
    s3::SentFacts claims;               // as claims_in() gives them
    std::set<std::string> text_claims;  // the names of those that are one value, and not in a list
    s3::SentFacts tags;                 // for the session
};
// InvalidIdentityToken.
Outcome<WebToken> parse_web_token(std::string_view text);
// Of a JSON object, or of a JWT, whose signature is not checked. All but `aud`. One inside
// another is named OUTER.INNER. InvalidIdentityToken: there are too many.
Outcome<s3::SentFacts> claims_in(std::string_view text);
// With names in lower case, since condition keys have none. A name with capitals stands in neither
// for another spelling in the token, nor for a usual claim such as `sub`.
s3::SentFacts claims_for_conditions(const WebToken& token);

// Those of a JWK set that are for signatures. kInvalid: there is none.
Result<std::vector<crypto::WebKey>> parse_key_set(std::string_view text);
// Out of /.well-known/openid-configuration. kInvalid: it is not the issuer's, or not safe.
Result<std::string> key_set_url(std::string_view configuration, std::string_view issuer);

bool is_signed_by(const WebToken& token, const std::vector<crypto::WebKey>& keys);
// It is one of its audiences, or the client of the console.
bool accepts_audience(const proto::Entity& provider, std::string_view audience);
// It is valid now, and meant for us: answers the audience.
Outcome<std::string> check_claims(const WebToken& token, const proto::Entity& provider,
                                  std::uint64_t now_ms);

}  // namespace hamster::iam
