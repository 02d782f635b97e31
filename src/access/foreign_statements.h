// The statements of a policy of MinIO as JSON, and what their actions and resources mean here.
// Pure.
#pragma once

#include <array>
#include <boost/json/value.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.h"

namespace hamster::access::foreign {

namespace json = boost::json;
using Texts = std::set<std::string>;  // MinIO writes its lists in another order each time

inline constexpr std::string_view kArn = "arn:aws:s3:::";
inline constexpr std::string_view kEverything = "arn:aws:s3:::*";

// In MinIO, only s3:PutBucketPolicy opens a bucket to others. Here these do too.
inline constexpr auto kOtherWaysToShare = std::to_array<std::string_view>(
    {"s3:PutBucketAcl", "s3:PutBucketOwnershipControls", "s3:PutBucketPublicAccessBlock",
     "s3:PutObjectAcl", "s3:PutObjectVersionAcl"});

Texts texts_in(const json::value* value);
json::array list_of(const Texts& texts);
std::string document_with(json::array statements);
// Empty: it is no policy.
json::array statements_in(std::string_view text);
PolicyResult<Policy> parse_one(const json::object& statement, PolicyKind kind);
// The first one that has another value here, or none.
std::string foreign_variable(std::string_view text);

// One statement on its way.
struct Draft {
    bool allows = false;
    json::object kept = {};
    ActionSet actions = {};
    Texts dropped_actions = {};
    std::string obstacle = {};  // why it cannot be kept as it is
};

void take_actions(const json::object& from, PolicyKind kind, Draft* draft);
void take_resources(const json::object& from, PolicyKind kind, Draft* draft);
void deny_other_ways_to_share(const std::vector<Draft>& drafts, json::array* kept);

}  // namespace hamster::access::foreign
