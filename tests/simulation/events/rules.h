// The webhooks and notification rules of a simulated cluster, and what they mean, said apart from
// the product's own code. A bucket has these rules or none.
#pragma once

#include <string>
#include <string_view>

#include "proto/records.pb.h"

namespace hamster::simulation {

inline constexpr std::string_view kEventsBucket = "events";
inline constexpr std::string_view kAwsWebhook = "aws";
inline constexpr std::string_view kMinioWebhook = "minio";

// For PutBucketNotificationConfiguration.
std::string rules_of(std::string_view bucket);
bool has_rule_for(std::string_view bucket, std::string_view webhook);
// The name of the event that the webhook gets for the record by those rules; empty: it gets none.
std::string event_for(std::string_view webhook, const proto::FeedRecord& record);

}  // namespace hamster::simulation
