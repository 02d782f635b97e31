// Builds the proto::Caller that says who sent a request: user, access key, client address and
// operation. Metadata commands carry it, and so it reaches the change feed, which is the audit log.
// Only values that are listed by name are copied from a request, so no signature, token or secret
// key gets there. The functions do no I/O.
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
struct RequestSender {
    const RequestHead& head;
    const Identity& identity;
    std::string_view request_id;
    std::string_view via;  // the API that the request came through, as Context::via() names it
};

// Serializes `details` as a JSON object in UTF-8 of at most `most` bytes; empty if it has no
// members. Earlier members have priority. A string that does not fit is truncated, any other value
// is left out, and "is_cut" says so.
std::string details_text(const boost::json::object& details,
                         std::size_t most = meta::kMaxRecordTextBytes);

// Returns the caller of an unauthenticated request. It names no user.
proto::Caller unauthenticated_caller(const RequestHead& head, std::string_view request_id,
                                     const Settings& settings);
// Returns the caller of an authenticated request. `details` must hold no secret. If the caller acts
// in a role, the user who assumed that role is added to them.
proto::Caller caller_of(std::string_view operation, const RequestSender& by,
                        const Settings& settings, const boost::json::object& details = {});
// Returns the caller of an S3 request. Its details are `more`, the source of a copy, the document
// that changes a bucket, and whether the request was presigned.
proto::Caller caller_of(const Context& context, const VerifiedRequest& request,
                        const boost::json::object& more = {});

// Returns the headers that set a bucket's ACL, ownership or Object Lock.
boost::json::object headers_of_change(const RequestHead& head);

}  // namespace hamster::s3
