// The names (ARNs and unique ids) by which policies refer to users, groups and roles. All of them
// belong to one account, whose number is the same in every cluster.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "access/policy.h"
#include "meta/view/view.h"

namespace hamster::s3 {

inline constexpr std::string_view kAccount = "000000000000";

std::string arn_of(const proto::Entity& entity);
// AIDA..., AROA...: another one when the name is used again.
std::string unique_id_of(const proto::Entity& entity);
// Of those that are stored.
Result<std::optional<proto::Entity>> entity_by_arn(const meta::View& view, proto::Entity::Kind kind,
                                                   std::string_view arn);

// AWS takes only policies whose principals exist. Empty: they do; else a sentence about the first
// one that does not.
Result<std::string> unknown_principal(const meta::View& view, const access::Policy& policy);

// The name of a role. A provider stands for the role of tokens that have none, under a name that no
// role can have: oidc:HOST:PATH.
std::string name_as_role(const proto::Entity& entity);
bool has_token_rule(const proto::Entity& provider, const proto::TokenRule& rule);
// For KeySession.stop_mark of the sessions that the rule gives.
std::uint64_t stops_of_rule(const proto::Entity& provider, const proto::TokenRule& rule);

}  // namespace hamster::s3
