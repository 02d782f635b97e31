// <LifecycleConfiguration>: lifecycle rules as clients write them, and back. Pure.
#pragma once

#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// Rules that name no id have none. MalformedXML, InvalidArgument, InvalidRequest; NotImplemented
// for transitions, as all storage classes are stored alike.
S3Result<proto::Lifecycle> parse_lifecycle(std::string_view xml);
std::string render_lifecycle(const proto::Lifecycle& lifecycle);

}  // namespace hamster::s3::ops
