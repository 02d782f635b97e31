// The size limits of bucket settings, measured as S3's XML. They apply to S3 requests, and equally
// to settings that arrive in any other way, so that every stored setting is one that an S3 client
// could have sent. The functions do no I/O.
#pragma once

#include <cstddef>

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

std::size_t most_bytes_of_setting(proto::BucketSetting::SettingCase kind);

// Checks a setting that did not come from an S3 request, by rendering it as XML.
S3Result<> check_size_of_setting(const proto::BucketSetting& setting);

}  // namespace hamster::s3::ops
