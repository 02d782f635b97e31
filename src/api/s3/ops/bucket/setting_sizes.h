// Holds a bucket setting that did not come from an S3 request to the size limit of such a request,
// so that every stored setting is one that an S3 client could have sent. The limits are in
// meta/view/bucket_settings.cc. No I/O.
#pragma once

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// Measures the setting by rendering it as XML.
S3Result<> check_size_of_setting(const proto::BucketSetting& setting);

}  // namespace hamster::s3::ops
