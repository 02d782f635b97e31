// Who asks, as commands and records name it. Of a request it takes only values that are listed by
// name: so no signature, token or key reaches the feed. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <string>
#include <string_view>

#include "meta/schema/feed.h"
#include "proto/records.pb.h"
#include "s3/front/context.h"

namespace hamster::s3 {

// The sender of a request whose signature has been checked.
struct Changer {
    const RequestHead& head;
    const Identity& identity;
    std::string_view request_id;
    std::string_view via;  // the API
};

// A JSON object in UTF-8 of at most `most` bytes; empty if it has no members. Earlier members come
// first: a text that does not fit is cut, anything else is left out, and "is_cut" says so.
std::string details_text(const boost::json::object& details,
                         std::size_t most = meta::kMaxRecordTextBytes);

// Of a request of which nothing is verified: it names no user.
proto::Caller stranger_at(const RequestHead& head, std::string_view request_id,
                          const Settings& settings);
// `details` must hold no secret. The person behind a role is added to them.
proto::Caller caller_of(std::string_view operation, const Changer& by, const Settings& settings,
                        const boost::json::object& details = {});
// A plain write of an object has no details, unless `more` has some.
proto::Caller caller_of(const Context& context, const VerifiedRequest& request,
                        const boost::json::object& more = {});

// The headers that say what a bucket is to become.
boost::json::object headers_of_change(const RequestHead& head);

}  // namespace hamster::s3
