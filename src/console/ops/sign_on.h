// Single sign-on: an OpenID provider says who somebody is, and the first role that trusts them
// gives the session its temporary key. Between the two halves all state lies in a sealed cookie, so
// any node can finish what another has begun. No token and no secret reaches the browser.
#pragma once

#include <string>

#include "admin/fields.h"
#include "console/sessions.h"

namespace hamster::console {

struct SignOnBeginRequest {
    std::string provider;      // as `welcome` names it
    std::string redirect_uri;  // the URL of the page
    admin::Fields fields() {
        return {{"provider", &provider, admin::kRequired},
                {"redirect_uri", &redirect_uri, admin::kRequired}};
    }
};
struct SignOnBegun {
    std::string url;    // the browser goes there
    std::string proof;  // the page keeps it: other ports of the host get the cookie, but not this
    admin::Fields fields() { return {{"url", &url}, {"proof", &proof}}; }
};
// NoSuchProvider, ProviderFailed, TooManyAttempts.
runtime::Task<iam::Outcome<SignOnBegun>> begin_sign_on(Call* call, SignOnBeginRequest request);

// Beside the proof: the query with which the provider has sent the browser back.
struct SignOnFinishRequest {
    std::string proof;
    std::string state;
    std::string code;
    std::string iss;
    std::string error;
    std::string error_description;
    admin::Fields fields() {
        return {{"proof", &proof, admin::kRequired | admin::kSecret},
                {"state", &state, admin::kRequired},
                {"code", &code, admin::kSecret},
                {"iss", &iss},
                {"error", &error},
                {"error_description", &error_description}};
    }
};
// Those of begin_sign_on(), SignOnExpired, SignOnRefused, NoRoleForYou.
runtime::Task<iam::Outcome<Entry>> finish_sign_on(Call* call, SignOnFinishRequest request);

}  // namespace hamster::console
