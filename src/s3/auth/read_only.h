// The part of the authorizer that refuses changes at a read-only site, to root too, and before a
// body is stored. Apply refuses them again (meta/transfer/site_guard.h).
#pragma once

#include "meta/view/view.h"
#include "s3/auth/question.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// It reads no row for an operation that changes nothing.
S3Result<> check_writable(const meta::View& view, const Identity& who, const Question& question);

}  // namespace hamster::s3
