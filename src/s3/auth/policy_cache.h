// A cache of parsed policies, one per I/O loop. The key is the whole text of the policy, so an
// entry is never out of date.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>

#include "access/policy.h"

namespace hamster::s3 {

struct ParsedPolicy {
    access::Policy policy;
    bool is_public = false;
};

class PolicyCache {
  public:
    // Null: this release cannot read the document.
    std::shared_ptr<const ParsedPolicy> find(const std::string& document, access::PolicyKind kind);

  private:
    static constexpr std::size_t kMostPolicies = 4096;
    std::unordered_map<std::string, std::shared_ptr<const ParsedPolicy>>
        entries_;  // never iterated
};

}  // namespace hamster::s3
