// The messages of OpenID Connect's code flow, from the side of the client (OpenID Connect Core 1.0,
// section 3.1; PKCE: RFC 7636). No URL in them comes from the person who signs in, but the one
// that their browser returns to. Pure.
#pragma once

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
// Out of the answer to code_exchange(). The token is not verified.
iam::Outcome<std::string> id_token_in(const iam::ProviderAnswer& answer, const CodeFlow& flow);
// The token was issued to this client, in this flow.
iam::Outcome<> check_made_for(const iam::WebToken& token, const CodeFlow& flow);
// An error of OAuth (RFC 6749, sections 4.1.2.1 and 5.2), with what to do about it.
iam::Fault refusal_of_provider(std::string_view error, std::string_view description,
                               const CodeFlow& flow);

// For the role's session, and so for the logs: the person's name or address, as far as it fits.
std::string session_name_of(const iam::WebToken& token);
// The claims about the person, for a message: `email=a@b.c, groups=staff`. Bounded.
std::string claims_seen(const iam::WebToken& token);

}  // namespace hamster::console
