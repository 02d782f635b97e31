// The answer of `hamster policy test`: whether a user may do an action, and which statement decides
// it. It judges policies with the same code as the authorizer, and changes nothing.
#pragma once

#include <string>

#include "base/result.h"
#include "meta/view/view.h"
#include "s3/auth/rights.h"

namespace hamster::s3 {

struct AccessQuestion {
    std::string user;      // a name, `root` or `anonymous`
    std::string action;    // s3:GetObject
    std::string resource;  // bucket or bucket/key; an ARN is fine, too; an admin action has none
    SentFacts facts;       // what conditions see of the request
};
struct AccessAnswer {
    bool allowed = false;
    std::string why;
};

// As authorize() decides, but without ACLs. kNotFound:
// there is no such user or bucket.
Result<AccessAnswer> explain_access(const meta::View& view, const AccessQuestion& question,
                                    std::uint64_t now_ms);

}  // namespace hamster::s3
