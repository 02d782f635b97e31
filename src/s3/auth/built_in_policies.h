// The managed policies that every cluster has, most of them under the names that MinIO and AWS
// use. They are part of the program, and are not stored in the metadata.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "access/policy.h"
#include "meta/view/view.h"

namespace hamster::s3 {

const std::vector<proto::Entity>& built_in_policies();
bool is_built_in(const proto::Entity& entity);
bool is_arn_of_built_in(std::string_view arn);
// Of those that give admin actions. Nodes know them from meta::kHasConsoleFrom on.
bool is_arn_of_admin_policy(std::string_view arn);
// From which level on all nodes know it. 0: it is as old as policies are, or not built in. A stored
// policy may have had the name of a later one first, and keeps it.
std::uint32_t level_of_built_in(std::string_view arn);
// The one that MinIO's clients mean by this name. Null: none.
const proto::Entity* built_in_for_minio(std::string_view name);

// A managed policy, built in or stored.
Result<std::optional<proto::Entity>> policy_by_arn(const meta::View& view, std::string_view arn);
// That of its default version; empty when it has none.
std::string_view document_of(const proto::Entity& policy);

// What the owner of a bucket may do with it.
const access::Policy& allow_all();
// In place of a policy that is missing or that nobody can read.
const access::Policy& deny_all();

}  // namespace hamster::s3
