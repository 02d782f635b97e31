// Judging a request by the policies of its user.
#include <benchmark/benchmark.h>
#include <fmt/format.h>

#include <string>
#include <vector>

#include "access/evaluate.h"

namespace hamster {
namespace {

constexpr int kPolicies = 10;
constexpr int kStatements = 20;  // of each policy

class EmptyRequestContext final : public access::RequestContext {
  public:
    [[nodiscard]] std::span<const std::string_view> find(std::string_view /*key*/) const override {
        return {};
    }
};

// Each statement allows `action` in a bucket of its own.
std::vector<access::Policy> policies_with(std::string_view action) {
    std::vector<access::Policy> policies;
    for (int i = 0; i < kPolicies; ++i) {
        std::string statements;
        for (int j = 0; j < kStatements; ++j) {
            statements += fmt::format(
                R"({}{{"Effect":"Allow","Action":"{}","Resource":"arn:aws:s3:::team-{}-{}/*"}})",
                j == 0 ? "" : ",", action, i, j);
        }
        policies.push_back(*access::parse_policy(
            fmt::format(R"({{"Version":"2012-10-17","Statement":[{}]}})", statements),
            access::PolicyKind::kIdentity));
    }
    return policies;
}

void evaluate(benchmark::State& state, std::string_view action_of_policies) {
    const std::vector<access::Policy> policies = policies_with(action_of_policies);
    std::vector<access::AttachedPolicy> attached;
    attached.reserve(policies.size());
    for (const access::Policy& policy : policies) attached.push_back({&policy, ""});
    const EmptyRequestContext facts;
    const access::EvaluationRequest question{
        .who = {.kind = access::Caller::Kind::kUser,
                .account = "111122223333",
                .arn = "arn:aws:iam::111122223333:user/alice",
                .name = "alice"},
        .action = "s3:GetObject",
        .resource = "arn:aws:s3:::team-9-19/2026/11/22/report.csv",  // the last statement
        .facts = &facts,
        .identity_policies = attached,
        .session_policies = {},
        .key_policies = {},
    };
    for (auto _ : state) benchmark::DoNotOptimize(access::evaluate(question));
}

void judge_200_statements_same_action(benchmark::State& state) { evaluate(state, "s3:Get*"); }
void judge_200_statements_other_action(benchmark::State& state) { evaluate(state, "s3:Put*"); }
BENCHMARK(judge_200_statements_same_action);
BENCHMARK(judge_200_statements_other_action);

void parse_policy_of_20_statements(benchmark::State& state) {
    const std::string json = access::to_json(policies_with("s3:Get*").front());
    for (auto _ : state) {
        benchmark::DoNotOptimize(access::parse_policy(json, access::PolicyKind::kIdentity));
    }
}
BENCHMARK(parse_policy_of_20_statements);

}  // namespace
}  // namespace hamster
