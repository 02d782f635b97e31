// Finds "open" roles: those that everybody with an account at an OpenID Connect provider can
// assume, because the trust policy has no condition that selects particular people. The admin
// operations use it to point such roles out to the operator. It only reads a view, a read snapshot
// of the metadata.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "meta/view/view.h"

namespace hamster::iam {

// Whether no condition of the trust policy chooses among the people of this provider. An empty
// `provider_arn` stands for any provider.
bool is_open_to_provider(std::string_view trust_policy, std::string_view provider_arn = {});

// Returns the names of the roles that are open to `provider`. It reads all roles, so do not call it
// on an event loop.
Result<std::vector<std::string>> roles_open_to(const meta::View& view,
                                               const proto::Entity& provider);

// Advice for the operator, which ends a sentence that names the role.
inline constexpr std::string_view kCloseOpenRole =
    "give its trust policy a condition on a claim such as sub or groups";

}  // namespace hamster::iam
