#include "admin/ops/metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "admin/metrics/recorder.h"
#include "admin/metrics/totals.h"
#include "base/encoding.h"
#include "base/node_names.h"
#include "cluster/cluster.h"

namespace hamster::admin {

using runtime::Task;

namespace {

// Short, because `top` waits so long for each frame while a node hangs.
constexpr std::chrono::seconds kMetricsWithin{2};
constexpr std::size_t kMaxNameParts = 64;

std::string why_silent(const Error& error) {
    if (error.code == Code::kUnsupported) {
        return "its release is older than 0.8.0, and cannot be asked";
    }
    if (error.code == Code::kTimeout) {
        return fmt::format("it has not answered within {} s", kMetricsWithin.count());
    }
    // The last part is the cause; those before it only repeat the node.
    const std::size_t colon = error.context.rfind(": ");
    const std::string cause = error.context.substr(colon == std::string::npos ? 0 : colon + 2);
    return fmt::format("it cannot be reached ({})", base::with_node_names(cause));
}

Task<FromNode<std::string>> ask_for_metrics(MetricsCall* node, base::NodeId id, std::string name,
                                            rpc::Method method, std::string request) {
    Recorder& own = *node->recorder;
    auto asking = id != node->facts.node
                      ? node->cluster->links().call(id, method, std::move(request), kMetricsWithin)
                  : method == cluster::kMetrics ? own.answer_metrics(std::move(request))
                                                : own.answer_history(std::move(request));
    auto answer = co_await std::move(asking);
    if (!answer) co_return FromNode<std::string>{std::move(name), why_silent(answer.error()), {}};
    co_return FromNode<std::string>{std::move(name), {}, std::move(*answer)};
}

// Ordered by name. `only`: a name; empty: all.
Task<Result<std::vector<FromNode<std::string>>>> ask_members(MetricsCall* node, std::string only,
                                                             rpc::Method method,
                                                             std::string request) {
    const cluster::Roster& roster = node->cluster->roster();
    std::map<std::string, base::NodeId> members;
    for (const auto& [id, member] : roster.nodes()) members[roster.name_of(id)] = id;
    if (roster.find(node->facts.node) == nullptr) members[node->facts.name] = node->facts.node;
    std::vector<Task<FromNode<std::string>>> asking;
    std::string names;
    for (const auto& [name, id] : members) {
        names += (names.empty() ? "" : ", ") + name;
        if (!only.empty() && only != name) continue;
        asking.push_back(ask_for_metrics(node, id, name, method, request));
    }
    if (asking.empty()) {
        co_return fail(Code::kNotFound, fmt::format("no node has this name; there are {}", names));
    }
    auto answers = co_await runtime::when_all(std::move(asking));
    co_return answers;
}

template <class Reply>
std::vector<FromNode<Reply>> parsed_replies(const std::vector<FromNode<std::string>>& answers) {
    std::vector<FromNode<Reply>> all;
    all.reserve(answers.size());
    for (const FromNode<std::string>& answer : answers) {
        all.push_back({answer.name, answer.silent, {}});
        if (all.back().reply.ParseFromString(answer.reply)) continue;
        all.back() = {answer.name, "its answer cannot be read", {}};
    }
    return all;
}

}  // namespace

Task<Result<ClusterMetrics>> get_metrics(MetricsCall* node, MetricsRequest request) {
    if (request.names.size() > kMaxNameParts) {
        co_return fail(Code::kInvalid, fmt::format("give {} names at most", kMaxNameParts));
    }
    proto::MetricsRequest asked;
    for (const std::string& name : request.names) asked.add_names(name);
    auto answers =
        co_await ask_members(node, request.node, cluster::kMetrics, asked.SerializeAsString());
    CO_TRY(answers);
    auto merge = [sent = std::move(*answers)] {
        return merge_metrics(parsed_replies<proto::MetricsReply>(sent));
    };
    ClusterMetrics all = co_await runtime::run_blocking(&node->control->pool, std::move(merge),
                                                        runtime::WorkKind::kComputes);
    all.time = base::iso8601(node->metadata->clocks_now());
    co_return all;
}

Task<Result<MetricsHistory>> get_metrics_history(MetricsCall* node, HistoryRequest request) {
    if (std::cmp_less(request.seconds, History::kStep.count()) ||
        std::cmp_greater(request.seconds, History::kSpan.count())) {
        co_return fail(Code::kInvalid, "nodes keep one day: ask for a minute to 24 hours");
    }
    proto::HistoryRequest asked;
    asked.set_span_s(static_cast<std::uint32_t>(request.seconds));
    auto answers =
        co_await ask_members(node, request.node, cluster::kHistory, asked.SerializeAsString());
    CO_TRY(answers);
    auto merge = [sent = std::move(*answers), span = std::chrono::seconds(asked.span_s())] {
        return merge_histories(parsed_replies<proto::HistoryReply>(sent), span);
    };
    MetricsHistory all = co_await runtime::run_blocking(&node->control->pool, std::move(merge),
                                                        runtime::WorkKind::kComputes);
    all.time = base::iso8601(node->metadata->clocks_now());
    co_return all;
}

}  // namespace hamster::admin
