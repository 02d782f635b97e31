// Asks OpenID providers for a node, with -oidc-ca and the proxies of the environment.
#pragma once

#include "cli/args.h"
#include "cli/terminal.h"
#include "iam/provider_keys.h"

namespace hamster::cli {

Result<iam::Fetch> provider_fetch(const Args& args, const Terminal& terminal);

}  // namespace hamster::cli
