// The answer of `hamster policy test`: whether a user may do an action, and which statement decides
// it. It judges policies with the same code as the authorizer, and changes nothing.
#pragma once

#include <cstdint>
#include <optional>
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
    // In place of the policy of the bucket. Empty: it has none.
    std::optional<std::string> draft = {};
    bool is_anonymous = false;  // even if a user has this name
    // For who may not know them: the policies, tags and state of the user; the tags of the object.
    bool hides_user = false;
    bool hides_tags = false;
};
struct AccessAnswer {
    bool allowed = false;
    std::string why;
    bool is_undecided = false;  // what is hidden of the user may allow it
    // Of the policy of the bucket, or of the draft, from 1. 0: none of its statements decides.
    std::uint32_t statement = 0;
    std::uint32_t line = 0;
};

// As authorize() decides, but without ACLs. kNotFound:
// there is no such user or bucket.
Result<AccessAnswer> explain_access(const meta::View& view, const AccessQuestion& question,
                                    std::uint64_t now_ms);
// As if the draft were the only policy of a user, and nothing else counted. The resource may be
// empty.
Result<AccessAnswer> explain_draft_alone(const AccessQuestion& question, std::uint64_t now_ms);

}  // namespace hamster::s3
