// Validates, parses and formats the cluster-wide list of allowed CORS origins, and derives from the
// cluster-wide settings those that a new bucket starts with. Pure: no I/O and no state.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Each request of a browser is compared with all origins.
inline constexpr std::size_t kMaxCorsOrigins = 100;
inline constexpr std::size_t kMaxCorsOriginBytes = 300;  // a scheme, a DNS name and a port

// Fails with kInvalid, and a message that shows the expected form, if the origin is malformed.
Result<void> check_cors_origin(std::string_view origin);
Result<void> check_cors_origins(const proto::ClusterSettings& settings);
// Parses a comma-separated list, or `off`. After an error the settings must not be used.
Result<void> set_cors_origins(std::string_view text, proto::ClusterSettings* settings);
std::string cors_origins_text(const proto::ClusterSettings& settings);

// The settings that a new bucket gets unless its creator chooses others, ordered by kind.
std::vector<proto::BucketSetting> settings_of_new_bucket(const proto::ClusterSettings& settings);

}  // namespace hamster::meta
