// Extracts the buckets and prefixes that a policy mentions for one caller. The console uses them to
// show a user where they can work, when they may not list all buckets or a whole bucket. The
// results are only candidates, which still have to be authorized: Deny statements and most
// conditions are ignored. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.h"
#include "s3/auth/rights.h"

namespace hamster::console {

// One resource of a statement that allows something. Its variables have been replaced.
struct PolicyResource {
    std::string bucket;              // with the wildcards * and ?
    std::vector<std::string> lists;  // how the values of s3:prefix begin
    std::string key_start;           // how its keys begin
    std::string any_key;             // one of its keys; empty: it names only the bucket

    [[nodiscard]] bool is_in(std::string_view name) const;
    // How the names of its buckets begin.
    [[nodiscard]] std::string_view bucket_start() const;
    [[nodiscard]] bool is_one_bucket() const { return bucket_start().size() == bucket.size(); }
};

// Returns the resources of the statements that allow one of `actions`. In a bucket policy only
// statements that name the caller count, so that public buckets cannot be discovered this way.
std::vector<PolicyResource> resources_in(const access::Policy& policy, const s3::Rights& who,
                                         std::span<const std::string_view> actions);

// Returns false if this bucket policy cannot name the caller. It is much faster than parsing the
// policy.
bool may_name(std::string_view document, const s3::Rights& who);

}  // namespace hamster::console
