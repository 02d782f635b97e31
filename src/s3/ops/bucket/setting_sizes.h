// How long the XML of a bucket's setting may be: for S3's requests, and for all other ways to set
// one. Pure.
#pragma once

#include <cstddef>

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

std::size_t most_bytes_of_setting(proto::BucketSetting::SettingCase kind);

// For a setting that no client has sent: whether a client could have.
S3Result<> check_size_of_setting(const proto::BucketSetting& setting);

}  // namespace hamster::s3::ops
