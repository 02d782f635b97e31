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

struct TracedRequest : s3::Traced {
    std::string node{};
    Fields fields() {
        return {{"time", &time},
                {"node", &node},
                {"request_id", &request_id},
                {"client", &client},
                Field("via", &via).one_of(kTracedWays),
                {"user", &user},
                {"role", &role},
                {"access_key", &access_key},
                {"is_verified", &is_verified},
                {"operation", &operation},
                {"bucket", &bucket},
                {"key", &key},
                {"version_id", &version_id},
                {"source", &source},
                {"target", &target},
                {"status", &status},
                {"error", &error},
                {"duration_us", &duration_us},
                {"received_bytes", &received_bytes},
                {"sent_bytes", &sent_bytes},
                {"reason", &reason.text},
                {"action", &reason.action},
                {"resource", &reason.resource},
                Field("policy_kind", &reason.policy_kind).one_of(kTracedPolicyKinds),
                {"policy", &reason.policy},
                {"statement", &reason.statement}};
    }
};

struct TraceRequest {
    std::string user{};    // or role
    std::string bucket{};  // also as the source of a copy
    std::string status{};  // errors, a status such as 403, or a class such as 5xx
    std::uint64_t slower_than_ms = 0;
    std::string cursor{};  // from the previous response; empty starts a trace
    Fields fields() {
        return {{"user", &user},
                {"bucket", &bucket},
                {"status", &status},
                {"slower_than_ms", &slower_than_ms},
                {"cursor", &cursor}};
    }
};
// Fails with `kInvalid`.
Result<s3::TraceFilter> trace_filter_of(const TraceRequest& request);

struct TraceNews {
    std::vector<TracedRequest> requests{};   // the oldest first
    std::uint64_t dropped = 0;               // matched the filter, but came too fast
    std::vector<std::string> watched{};      // the nodes that have answered
    std::vector<std::string> interrupted{};  // those of them whose trace has a gap
    std::vector<std::string> not_known{};    // a sentence for each node that has not
    std::vector<std::string> notes{};        // why the filter may match nothing
    std::string cursor{};
    Fields fields() {
        return {{"requests", &requests},   {"dropped", &dropped},
                {"watched", &watched},     {"interrupted", &interrupted},
                {"not_known", &not_known}, {"notes", &notes},
                {"cursor", &cursor}};
    }
};
runtime::Task<Result<TraceNews>> trace_requests(TraceCall* node, TraceRequest request);

// Serves the RPC cluster::kTrace, with which another node collects this node's requests.
runtime::Task<Result<std::string>> answer_trace(TraceCall node, std::string question);

}  // namespace hamster::admin
