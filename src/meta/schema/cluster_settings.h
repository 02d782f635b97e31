// What the settings of the whole cluster may be, and what they mean for a new bucket. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Each request of a browser is held against all of them.
inline constexpr std::size_t kMaxCorsOrigins = 100;
inline constexpr std::size_t kMaxCorsOriginBytes = 300;  // a scheme, a DNS name and a port

// kInvalid says what an origin looks like.
Result<void> check_cors_origin(std::string_view origin);
Result<void> check_cors_origins(const proto::ClusterSettings& settings);
// From a list with commas, or `off`. After an error the settings are of no use.
Result<void> set_cors_origins(std::string_view text, proto::ClusterSettings* settings);
std::string cors_origins_text(const proto::ClusterSettings& settings);

// What a bucket begins with if its maker says nothing, in the order of the kinds.
std::vector<proto::BucketSetting> settings_of_new_bucket(const proto::ClusterSettings& settings);

}  // namespace hamster::meta
