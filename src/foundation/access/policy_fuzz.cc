// Any bytes as a policy of each kind: no crash. What is accepted prints as a document that parses
// into the same value, and can be judged, whatever the request is.
#include <array>
#include <cstdint>
#include <string_view>

#include "access/evaluate.h"
#include "access/minio_forms.h"
#include "access/public.h"
#include "base/assert.h"

namespace {

using namespace hamster::access;

// Every key has the same values: pieces of the document.
class PiecesOf final : public RequestContext {
  public:
    explicit PiecesOf(std::string_view text)
        : values_{text.substr(0, text.size() / 2), text.substr(text.size() / 2)} {}
    [[nodiscard]] std::span<const std::string_view> find(std::string_view key) const override {
        return std::span(values_).first(key.size() % 3);
    }

  private:
    std::array<std::string_view, 2> values_;
};

void try_kind(std::string_view json, PolicyKind kind) {
    const auto policy = parse_policy(json, kind);
    if (!policy) {
        const PolicyError& error = policy.error();
        HAMSTER_ASSERT(!error.what.empty() && !error.aws_code.empty() &&
                       !error.aws_message.empty());
        return;
    }
    const auto again = parse_policy(to_json(*policy), kind);
    HAMSTER_ASSERT(again && *again == *policy, to_json(*policy));
    const bool names_a_resource = kind == PolicyKind::kBucket || kind == PolicyKind::kTrust;
    const std::array<AttachedPolicy, 1> attached = {{{&*policy, "fuzzed"}}};
    const PiecesOf facts(json);
    const EvaluationRequest question{
        .who = {.kind = Caller::Kind::kUser, .account = "111122223333", .arn = json, .name = "a"},
        .action = "s3:GetObject",
        .resource = "arn:aws:s3:::b/a",
        .facts = &facts,
        .identity_policies = std::span(attached).first(names_a_resource ? 0 : 1),
        .session_policies = {},
        .key_policies = {},
        .resource_policy = names_a_resource ? &*policy : nullptr};
    HAMSTER_ASSERT(explain(question, evaluate(question)).ends_with('.'));
    if (kind == PolicyKind::kBucket) {
        (void)is_public(*policy);
        (void)check_bucket(*policy, "b");
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view json(reinterpret_cast<const char*>(data), size);
    for (const PolicyKind kind :
         {PolicyKind::kIdentity, PolicyKind::kSession, PolicyKind::kBucket, PolicyKind::kTrust}) {
        try_kind(json, kind);
        const std::string other = in_aws_form(json, kind, kind == PolicyKind::kBucket ? "b" : "");
        if (other == json) continue;
        HAMSTER_ASSERT(!parse_policy(json, kind));
        try_kind(other, kind);
    }
    return 0;
}
