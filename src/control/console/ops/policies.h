// The operations behind the console's policy editor, and their JSON messages. They validate a draft
// policy, simulate what it would decide for a request, and list the known actions. Nothing is
// stored.
//
// A caller learns no more about users and buckets than by storing the draft. Only a caller with
// admin:TestPolicies learns what the policies of another user decide.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/fields.h"
#include "console/policy_review.h"
#include "iam/fault.h"
#include "runtime/task.h"

namespace hamster::console {

struct Call;

struct PolicyCheckRequest {
    std::string kind;  // bucket, identity, trust or key
    std::string document;
    std::string bucket;  // only if `kind` is "bucket"
    admin::Fields fields() {
        return {{"kind", &kind, admin::kRequired},
                {"document", &document, admin::kRequired | admin::kDocument},
                {"bucket", &bucket}};
    }
};
runtime::Task<iam::Outcome<PolicyReview>> check_policy(Call* call, PolicyCheckRequest request);

struct PolicyExplainRequest {
    std::string kind;  // bucket, or identity: the document is all that the user has
    std::string action;
    std::string bucket;
    std::string key;
    std::string resource;  // if `kind` is "identity": an ARN, in place of bucket and key
    std::string user;      // empty: anonymous
    // A draft. For a bucket, absent means its stored policy, and empty means no policy.
    std::optional<std::string> document;
    std::map<std::string, std::string> context;  // what conditions see
    admin::Fields fields() {
        return {{"kind", &kind, admin::kRequired},
                {"action", &action, admin::kRequired},
                {"bucket", &bucket},
                {"key", &key},
                {"resource", &resource},
                {"user", &user},
                {"document", &document, admin::kDocument},
                {"context", &context}};
    }
};
struct PolicyExplanation {
    std::string verdict;  // allowed, denied or undecided
    std::string why;
    std::uint32_t statement = 0;  // of this policy, from 1; 0: none of them decides
    std::uint32_t line = 0;
    bool is_partial = false;  // the user's own policies were not looked at
    admin::Fields fields() {
        return {{"verdict", &verdict},
                {"why", &why},
                {"statement", &statement},
                {"line", &line},
                {"is_partial", &is_partial}};
    }
};
// For a bucket policy, the caller must be allowed to read and to write that policy.
runtime::Task<iam::Outcome<PolicyExplanation>> explain_policy(Call* call,
                                                              PolicyExplainRequest request);

struct PolicyAction {
    std::string name;
    std::string on;  // bucket, object or other
    admin::Fields fields() { return {{"name", &name}, {"on", &on}}; }
};
struct PolicyActions {
    std::vector<PolicyAction> actions;
    admin::Fields fields() { return {{"actions", &actions}}; }
};
runtime::Task<iam::Outcome<PolicyActions>> policy_actions(Call* call, admin::Nothing request);

}  // namespace hamster::console
