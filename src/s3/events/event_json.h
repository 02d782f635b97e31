// The JSON that tells a receiver of one change, as AWS writes it or as MinIO does. All that says
// what happened comes from the record of the feed. What describes the bucket and the object comes
// from the facts that were kept with it. Without them, a view gives what is still there.
// Any thread. Format: docs/reference/events.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "meta/view/view.h"
#include "proto/records.pb.h"
#include "s3/events/event_names.h"

namespace hamster::s3::events {

// What it points to outlives it.
struct Event {
    const proto::FeedRecord* record = nullptr;
    proto::EventType type = proto::EVENT_NONE;
    std::string_view rule = {};    // its id
    std::string_view region = {};  // Settings::region
    bool shows_headers = true;     // MinIO's contentType and userMetadata
    const proto::EventFacts* facts = nullptr;
};

// False: the delivery is done without a request. MinIO has no test event, and programs that were
// written for it would fail on one.
bool is_sent(proto::EventType type, Dialect dialect);
// The body of the request to a webhook (application/json). A few reads.
std::string webhook_body(const meta::View& view, const Event& event, Dialect dialect);
// The body that tests a webhook. It has no record.
std::string test_body(std::string_view bucket, std::uint64_t time_ms, std::string_view request_id,
                      Dialect dialect);

// One line of the answer to a listener, with its end. The record may also be of a bucket that was
// made or deleted: then the type is EVENT_NONE.
std::string listener_line(const meta::View& view, const Event& event);

}  // namespace hamster::s3::events
