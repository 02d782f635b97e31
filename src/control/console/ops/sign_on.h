// The console's two operations for single sign-on with OpenID Connect. The first sends the browser
// to the provider, and the second handles its return. The provider authenticates the person, and
// the first role whose trust policy accepts them gives the session its temporary key.
//
// Between the two, all state is in an encrypted cookie, so any node can finish a flow that another
// has begun. No provider token and no secret key reaches the browser.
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
// Fails with NoSuchProvider, ProviderFailed or TooManyAttempts.
runtime::Task<iam::Outcome<SignOnBegun>> begin_sign_on(Call* call, SignOnBeginRequest request);

// The fields other than `proof` are the query with which the provider has sent the browser back.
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
// Fails as begin_sign_on() does, or with SignOnExpired, SignOnRefused or NoRoleForYou.
runtime::Task<iam::Outcome<Entry>> finish_sign_on(Call* call, SignOnFinishRequest request);

}  // namespace hamster::console
