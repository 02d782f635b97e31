// Caches parsed policies, so that a request need not parse JSON to be authorized. The key is the
// whole text of the policy, so an entry is never stale. The cache is emptied when it is full. Each
// I/O loop has its own; it is not thread-safe.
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
    // Parses the document on a miss. Returns null if this release cannot parse it.
    std::shared_ptr<const ParsedPolicy> find(const std::string& document, access::PolicyKind kind);

  private:
    static constexpr std::size_t kMostPolicies = 4096;
    std::unordered_map<std::string, std::shared_ptr<const ParsedPolicy>>
        entries_;  // never iterated
};

}  // namespace hamster::s3
