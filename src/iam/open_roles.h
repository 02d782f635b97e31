// Roles that everybody with an account at an OpenID provider can take. Pure over a view.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "meta/view/view.h"

namespace hamster::iam {

// Whether no condition of the trust policy chooses among the people of this provider. An empty
// `provider_arn` stands for any provider.
bool is_open_to_provider(std::string_view trust_policy, std::string_view provider_arn = {});

// The names of these roles. It reads all roles: not for a loop.
Result<std::vector<std::string>> roles_open_to(const meta::View& view,
                                               const proto::Entity& provider);

// It ends a sentence that names the role.
inline constexpr std::string_view kCloseOpenRole =
    "give its trust policy a condition on a claim such as sub or groups";

}  // namespace hamster::iam
