// The names of events: those that a rule or a listener may ask for, and those that an event gets.
// AWS and MinIO mean different things by some of them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "proto/records.pb.h"

namespace hamster::s3::events {

using Dialect = proto::Webhook::Dialect;

// MinIO's listeners can ask for these two. They are no EventType.
inline constexpr std::string_view kBucketCreated = "s3:BucketCreated:*";
inline constexpr std::string_view kBucketRemoved = "s3:BucketRemoved:*";

// What a name asks for, as in Notifications.Rule.types. 0: AWS or MinIO has the name, but Hamster
// has no such event. nullopt: neither has it.
std::optional<std::uint64_t> types_named(std::string_view name, Dialect dialect);
// Why a name has no types, as a sentence for the client.
std::string_view why_never_sent(std::string_view name);

// With "s3:" before it. Empty of EVENT_NONE, and of what this release does not know.
std::string_view name_of_event(proto::EventType type, Dialect dialect);

}  // namespace hamster::s3::events
