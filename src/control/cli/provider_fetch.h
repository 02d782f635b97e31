// Builds the HTTP function with which a node contacts OpenID Connect providers, for their
// configuration, keys and tokens. It uses the CA file of -oidc-ca and the proxies of the
// environment, and has a timeout and a size limit. Building it fails if the CA file is unusable.
#pragma once

#include "cli/args.h"
#include "cli/terminal.h"
#include "iam/provider_keys.h"

namespace hamster::cli {

Result<iam::Fetch> provider_fetch(const Args& args, const Terminal& terminal);

}  // namespace hamster::cli
