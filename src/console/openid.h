// The messages of OpenID Connect's code flow, from the side of the client (OpenID Connect Core 1.0,
// section 3.1; PKCE: RFC 7636). No URL in them comes from the person who signs in, but the one
// that their browser returns to. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "iam/fault.h"
#include "iam/provider_keys.h"

namespace hamster::console {

inline constexpr iam::FaultCode kProviderFailed{"ProviderFailed", 502};
inline constexpr iam::FaultCode kSignOnRefused{"SignOnRefused", 403};

struct Endpoints {
    std::string authorization;
    std::string token;
    bool wants_secret_in_form = false;  // else in the header Authorization
    std::string userinfo = {};          // empty: it has none that is safe
};
// Out of /.well-known/openid-configuration. ProviderFailed: it is not the issuer's, or not safe.
iam::Outcome<Endpoints> endpoints_in(std::string_view configuration, std::string_view issuer);

// What both halves of one flow must know.
struct CodeFlow {
    std::string client_id;
    std::string redirect_uri;
    std::string state;
    std::string nonce;
    std::string verifier;
};
// ValidationError, unless it is a page of `origin`, without query and fragment.
iam::Outcome<> check_redirect(std::string_view redirect_uri, std::string_view origin);
// Where the browser goes.
std::string authorization_url(const Endpoints& endpoints, const CodeFlow& flow,
                              std::string_view scopes);
// `secret`: empty for a public client.
iam::ProviderQuestion code_exchange(const Endpoints& endpoints, const CodeFlow& flow,
                                    std::string_view code, std::string_view secret);
struct Tokens {
    std::string id;
    std::string access;  // may be empty
};
// Out of the answer to code_exchange(). They are not verified.
iam::Outcome<Tokens> tokens_in(const iam::ProviderAnswer& answer, const CodeFlow& flow);
// The token was issued to this client, in this flow.
iam::Outcome<> check_made_for(const iam::WebToken& token, const CodeFlow& flow);
// Keycloak puts roles only into the access token. This is that token with only these claims, if it
// has any and is for the same person and client. Its signature is not verified.
std::optional<iam::WebToken> roles_token(std::string_view access_token,
                                         const iam::WebToken& id_token, const CodeFlow& flow);
// Out of the answer of the userinfo endpoint. SignOnRefused: it is about somebody else (section
// 5.3.2). ProviderFailed: it says nothing.
iam::Outcome<s3::SentFacts> userinfo_in(const iam::ProviderAnswer& answer,
                                        const iam::WebToken& id_token);
// Adds the claims about the person that the token lacks.
void add_claims(iam::WebToken* token, const s3::SentFacts& more);
// A claim of this provider that the policy asks about, and the token lacks. Empty: there is none.
std::string missing_claim(const access::Policy& trust, std::string_view provider,
                          const iam::WebToken& token);
// An error of OAuth (RFC 6749, sections 4.1.2.1 and 5.2), with what to do about it.
iam::Fault refusal_of_provider(std::string_view error, std::string_view description,
                               const CodeFlow& flow);

// For the role's session, and so for the logs: the person's name or address, as far as it fits.
std::string session_name_of(const iam::WebToken& token);
// The claims about the person, for a message: `email=a@b.c, groups=staff`. Bounded.
std::string claims_seen(const iam::WebToken& token);

}  // namespace hamster::console
