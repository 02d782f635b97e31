#include "s3/auth/policy_cache.h"

#include <utility>

#include "access/public.h"

namespace hamster::s3 {

std::shared_ptr<const ParsedPolicy> PolicyCache::find(const std::string& document,
                                                      access::PolicyKind kind) {
    const auto known = entries_.find(document);
    if (known != entries_.end() && known->second->policy.kind == kind) return known->second;
    if (entries_.size() >= kMostPolicies) entries_.clear();
    std::shared_ptr<const ParsedPolicy> parsed;
    if (auto policy = access::parse_policy(document, kind)) {
        const bool is_public = kind == access::PolicyKind::kBucket && access::is_public(*policy);
        parsed = std::make_shared<const ParsedPolicy>(std::move(*policy), is_public);
        entries_.insert_or_assign(document, parsed);
    }
    return parsed;
}

}  // namespace hamster::s3
