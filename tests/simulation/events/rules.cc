#include "events/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "clusters/clients.h"

namespace hamster::simulation {

namespace {

struct EventRule {
    std::string_view bucket;
    std::string_view webhook;
    std::string_view events;  // a name, or the start of names and '*'
    std::string_view prefix;
    std::string_view suffix;
};
constexpr std::array kEventRules = {
    EventRule{kClusterBucket, kAwsWebhook, "ObjectCreated:*", "", ""},
    EventRule{kClusterBucket, kAwsWebhook, "ObjectRemoved:*", "", ""},
    EventRule{kEventsBucket, kAwsWebhook, "ObjectCreated:*", "a/", ""},
    EventRule{kEventsBucket, kAwsWebhook, "ObjectRemoved:Delete", "a/", ""},
    EventRule{kEventsBucket, kAwsWebhook, "ObjectTagging:*", "", ""},
    EventRule{kEventsBucket, kMinioWebhook, "ObjectCreated:Put", "b/", ".jpg"},
    EventRule{kEventsBucket, kMinioWebhook, "ObjectRemoved:DeleteMarkerCreated", "", ""},
};

// Nothing expires or is restored in those buckets.
std::string_view event_name_of(const proto::FeedRecord& record) {
    switch (record.kind()) {
        case proto::FeedRecord::OBJECT_PUT:
            if (record.operation() == "CopyObject") return "ObjectCreated:Copy";
            return record.operation() == "PutObject" ? "ObjectCreated:Put"
                                                     : "ObjectCreated:CompleteMultipartUpload";
        case proto::FeedRecord::OBJECT_DELETED:
        case proto::FeedRecord::MARKER_DELETED:
            return "ObjectRemoved:Delete";
        case proto::FeedRecord::MARKER_PUT:
            return "ObjectRemoved:DeleteMarkerCreated";
        case proto::FeedRecord::OBJECT_TAGS:
            return record.is_removed() ? "ObjectTagging:Delete" : "ObjectTagging:Put";
        default:
            return "";
    }
}

}  // namespace

std::string rules_of(std::string_view bucket) {
    std::string xml = "<NotificationConfiguration>";
    for (const EventRule& rule : kEventRules) {
        if (rule.bucket != bucket) continue;
        xml += fmt::format(
            "<QueueConfiguration><Queue>arn:hamster:sqs::{}:webhook</Queue><Event>s3:{}</Event>"
            "<Filter><S3Key><FilterRule><Name>prefix</Name><Value>{}</Value></FilterRule>"
            "<FilterRule><Name>suffix</Name><Value>{}</Value></FilterRule></S3Key></Filter>"
            "</QueueConfiguration>",
            rule.webhook, rule.events, rule.prefix, rule.suffix);
    }
    return xml + "</NotificationConfiguration>";
}

bool has_rule_for(std::string_view bucket, std::string_view webhook) {
    return std::ranges::any_of(kEventRules, [&](const EventRule& rule) {
        return rule.bucket == bucket && rule.webhook == webhook;
    });
}

std::string event_for(std::string_view webhook, const proto::FeedRecord& record) {
    const std::string_view name = event_name_of(record);
    const bool is_wanted = std::ranges::any_of(kEventRules, [&](const EventRule& rule) {
        const bool is_named = rule.events.ends_with('*')
                                  ? name.starts_with(rule.events.substr(0, rule.events.size() - 1))
                                  : name == rule.events;
        return is_named && rule.bucket == record.bucket() && rule.webhook == webhook &&
               record.key().starts_with(rule.prefix) && record.key().ends_with(rule.suffix);
    });
    return std::string(is_wanted ? name : "");
}

}  // namespace hamster::simulation
