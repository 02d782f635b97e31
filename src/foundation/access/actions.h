// The table of the IAM policy actions that Hamster knows, such as s3:GetObject, with the resource
// type and the condition keys of each. It has AWS's names for everything that an object store with
// users, roles and temporary credentials can serve, and omits access points, batch jobs,
// certificates and the like. Other action names can still be requested and matched by policies.
//
// The names come from
// https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazons3.html and
// .../list_awssecuritytokenservice.html; of IAM, the operations of its API.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "access/condition_keys.h"
#include "access/pattern.h"

namespace hamster::access {

// The type of resource that a bucket policy must name for the action to apply.
enum class ResourceType : std::uint8_t {
    kBucket,   // arn:aws:s3:::bucket
    kObject,   // arn:aws:s3:::bucket/key
    kNothing,  // the action concerns no existing bucket, or is not of S3
};

struct Action {
    std::string_view name;  // s3:GetObject
    ResourceType needs = ResourceType::kNothing;
    KeyGroups keys = keys::kAlways;  // its condition keys, besides those of every action
};

// Returns all known actions, sorted by name without regard to case.
std::span<const Action> known_actions();

inline constexpr std::size_t kMostActions = 256;
using ActionSet = std::bitset<kMostActions>;  // indexed like known_actions()

std::optional<std::size_t> find_action(std::string_view name);  // ignores case
// Returns the known actions whose names the pattern matches.
ActionSet actions_like(const Pattern& pattern);

}  // namespace hamster::access
