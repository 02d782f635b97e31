// The operator's limit on how long an object lock retention may be in this cluster. It applies only
// to what is set from now on, and never shortens an existing lock. A date that a client names is
// either accepted as it is, or refused. Only a bucket's default retention from before the limit is
// cut to it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "proto/records.pb.h"

namespace hamster::meta {

// A client that asks for exactly the limit counts from its own clock. That may be as far ahead as
// a signature allows.
inline constexpr std::uint64_t kRetentionLeewayMs = 15 * 60 * 1000;

// Whether the limit is in days or in years, and no longer than a bucket's default can be.
bool is_valid(const proto::RetentionLimit& limit);
// Parses a text such as "90d" or "10y"; nullopt if it is not a valid limit.
std::optional<proto::RetentionLimit> parse_retention_limit(std::string_view text);
std::string text_of(const proto::RetentionLimit& limit);

// Why the settings do not allow it at this time, for the client; nullopt: they do.
std::optional<std::string> why_too_long(const proto::ClusterSettings& settings,
                                        const proto::Retention& wanted, std::uint64_t now_ms);
std::optional<std::string> why_too_long(const proto::ClusterSettings& settings,
                                        const proto::ObjectLock& lock, std::uint64_t now_ms);
// Whether `wanted` locks the version neither longer nor more strictly than it is locked already.
// The limit does not apply to such a request.
bool adds_nothing(const proto::Version& version, const proto::Retention& wanted);
// Shortens to the limit the retention that a bucket's default gives a version that is made now.
void cut_to_limit(const proto::ClusterSettings& settings, std::uint64_t now_ms,
                  proto::Retention* retention);

}  // namespace hamster::meta
