// The admin operation behind `hamster trace`, which shows live the requests that all nodes serve,
// and why one was refused. The client polls with a cursor: the first call only starts the tracing,
// and each later one returns the matching requests since the call before. It queries the members
// directly and needs no leader.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/operation.h"
#include "s3/trace/trace.h"

namespace hamster::admin {

inline constexpr std::array<std::string_view, 4> kTracedWays{"s3", "console", "admin", "website"};
inline constexpr std::array<std::string_view, 6> kTracedPolicyKinds{"",    "identity", "session",
                                                                    "key", "bucket",   "trust"};

struct TracedRequest : s3::TraceRecord {
    std::string node{};
    Fields fields() {
        return {
            {"time", &time, "When it ended."},
            {"node", &node, "The node that served it."},
            {"request_id", &request_id, "As the client was told it."},
            {"client", &client, "The address of the client."},
            Field("via", &via,
                  "By the address of S3, in the console, signed to the admin API, or to a website.")
                .one_of(kTracedWays),
            {"user", &user, "Who sent it, also behind a role. Empty: not known."},
            {"role", &role, "The role that was assumed."},
            {"access_key", &access_key, "Its access key, if there is such a key."},
            {"is_verified", &is_verified,
             "False if it only named a key of this user, and was refused before it counted."},
            {"operation", &operation,
             "What was asked. DeleteObjects.Key is one key that DeleteObjects has refused."},
            {"bucket", &bucket, "The bucket that it named."},
            {"key", &key, "The key of the object, or the prefix of a listing."},
            {"version_id", &version_id, "The version that it named."},
            {"source", &source, "Of a copy: BUCKET/KEY."},
            {"target", &target, "What a request to IAM or STS was about."},
            {"status", &status, "The HTTP status of the answer."},
            {"error", &error, "The code of the error. Empty for errors of admin operations."},
            {"duration_us", &duration_us, "How long it took."},
            {"received_bytes", &received_bytes, "The bytes of its body that were read."},
            {"sent_bytes", &sent_bytes, "The bytes of the answer."},
            {"reason", &reason.text, "Why it was refused, for people."},
            {"action", &reason.action, "The permission that was lacking."},
            {"resource", &reason.resource, "The ARN on which it was lacking."},
            Field("policy_kind", &reason.policy_kind,
                  "Whose policy has the statement that denied it or came nearest. Empty: none did.")
                .one_of(kTracedPolicyKinds),
            {"policy", &reason.policy,
             "The name of that policy, if it has one. Of an inline policy: NAME of HOLDER."},
            {"statement", &reason.statement, "The number of that statement, from 1."}};
    }
};

struct TraceRequest {
    std::string user{};
    std::string bucket{};
    std::string status{};
    std::uint64_t slower_than_ms = 0;
    std::string cursor{};
    Fields fields() {
        return {{"user", &user, "Only requests of this user or role, of `root` or of `anonymous`."},
                {"bucket", &bucket, "Only requests to this bucket, also as the source of a copy."},
                {"status", &status, "Only `errors`, a status such as 403, or a class such as 5xx."},
                {"slower_than_ms", &slower_than_ms, "Only requests that take at least this long."},
                {"cursor", &cursor, "That of the answer before. Empty: begin to watch."}};
    }
};
// Fails with `kInvalid` if the request is not a valid filter.
Result<s3::TraceFilter> trace_filter_of(const TraceRequest& request);

struct TraceNews {
    std::vector<TracedRequest> requests{};
    std::uint64_t dropped = 0;
    std::vector<std::string> watched{};
    std::vector<std::string> interrupted{};  // those of them whose trace has a gap
    std::vector<std::string> not_known{};
    std::vector<std::string> notes{};
    std::string cursor{};
    Fields fields() {
        return {
            {"requests", &requests,
             "Those that have ended since the call before, the oldest first."},
            {"dropped", &dropped, "How many fitted the filter, but came too fast."},
            {"watched", &watched, "The nodes that have answered."},
            {"interrupted", &interrupted,
             "The nodes that kept nothing for a while: they restarted, or were not asked in time."},
            {"not_known", &not_known, "A sentence for each node whose requests are missing."},
            {"notes", &notes,
             "A sentence for each name in the filter that the node does not know."},
            {"cursor", &cursor, "For the next call, within 15 seconds, to any node."}};
    }
};
runtime::Task<Result<TraceNews>> trace_requests(TraceCall* node, TraceRequest request);

// Serves the RPC cluster::kTrace, with which another node collects this node's requests.
runtime::Task<Result<std::string>> serve_trace(TraceCall node, std::string question);

std::vector<Operation> trace_operations();

}  // namespace hamster::admin
