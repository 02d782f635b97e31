// Makes a policy of another store into one that allows no more here than it did there. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hamster::transfer {

struct NarrowedPolicy {
    std::string document = {};             // empty: nothing is left. Equal for equal policies
    std::vector<std::string> losses = {};  // for people
    bool denies = false;                   // the original does, or cannot be read
};

// Of a user, group or key of MinIO. Only actions of S3 stay. A Deny also limits the other policies
// of its holder, so one that cannot be kept becomes a wider Deny.
NarrowedPolicy narrow_minio_policy(std::string_view json);

// Only statements about everybody stay: other principals are those of the other store. A Deny that
// cannot be kept takes with it each Allow that has one of its actions.
NarrowedPolicy narrow_bucket_policy(std::string_view json, std::string_view bucket);
// Of a document that narrow_bucket_policy() has made. Empty: it has no Deny.
std::string denials_in(std::string_view document);

// Text of another store, fit for a report: short, UTF-8, and on one line.
std::string fit_for_report(std::string_view text);

}  // namespace hamster::transfer
