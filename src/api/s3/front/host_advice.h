// Advice for errors that arise when a client and the server disagree on whether the host name
// contains the bucket. It depends only on the request and the settings, so it cannot reveal which
// buckets exist. Pure.
#pragma once

#include <string>

#include "s3/front/address.h"
#include "s3/front/context.h"

namespace hamster::s3 {

// These two return a sentence that begins with a space. The first is for a bucket that was taken
// from the host name, and does not exist or has an invalid name. The second is for a request that
// was read in path style.
std::string advice_on_bucket_host(const RequestHead& head, const Settings& settings);
std::string advice_on_path_style(const RequestHead& head);

// Adds one of these sentences to the error of a request, if the style of its address may be the
// cause. `level` is that of the address as it was read.
void advise_on_style(const RequestHead& head, const Settings& settings, Level level,
                     S3Error* error);

}  // namespace hamster::s3
