// What a listener may hear, according to one view. It hears of a key only if it could list it.
// An error is the end of the listener: only a refusal is a reason to leave an event out.
#pragma once

#include <string_view>

#include "s3/auth/question.h"
#include "s3/front/context.h"

namespace hamster::s3::events {

// What it points to outlives it.
struct ListenerRights {
    Context* context;
    const meta::View* view;
    const VerifiedRequest* request;
    // Of a bucket that has gone. Nobody knows any more which keys that policy hid.
    bool may_have_had_policy = true;

    // To the bucket that the request names, or to all.
    [[nodiscard]] Result<bool> may_listen() const;
    // False if no listing of the request's bucket is allowed, whatever its prefix.
    [[nodiscard]] Result<bool> may_list_some() const;
    [[nodiscard]] Result<bool> hears_of(const proto::FeedRecord& record) const;
    // Whether a HEAD of the record's own version would be answered.
    [[nodiscard]] Result<bool> may_read(const proto::FeedRecord& record) const;
};

// False also if another bucket has this name now.
Result<bool> is_bucket_there(const meta::View& view, std::string_view name, std::string_view id);

}  // namespace hamster::s3::events
