// The one route table: every (level, method, sub-resource, header) is exactly one action or is
// refused, and so is a request with query keys that its action does not take: an operation that we
// do not know must not become another one. Pure.
#pragma once

#include "s3/front/action.h"
#include "s3/front/address.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

S3Result<Action> route(const RequestHead& head, Level level);

// The sub-resource that the query names, of those we know; "" none. Two at once would leave it open
// which was meant: InvalidArgument.
S3Result<std::string_view> subresource_of(const RequestHead& head);

// True for a browser's form upload (POST policy), which carries its signature inside the body.
bool is_form_upload(const RequestHead& head, Level level);

// True when the action reads a request body.
bool takes_body(Action action);

}  // namespace hamster::s3
