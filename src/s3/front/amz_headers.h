// What is done with each x-amz- header. The rule: one that could change what a request means or how
// its object is protected (encryption, locks, ACLs, conditions) is honoured or refused; one that
// only hints is ignored, whether or not we have heard of it. Pure.
#pragma once

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// Refuses a request with a header that `action` would have to ignore and must not.
S3Result<> check_headers(const RequestHead& head, const Operation& operation);

}  // namespace hamster::s3
