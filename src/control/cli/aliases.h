// The table of subcommands and flags that earlier releases spelled differently. The parser (args.h)
// maps each to its present spelling, so that old scripts keep working for ever. Only the help of
// the affected subcommand mentions them. docs/adr/0064-one-spelling-for-one-thing.md has the rules
// for adding one.
#pragma once

#include "cli/args.h"

namespace hamster::cli {

inline constexpr Alias kAliases[] = {
    {"audit export", "audit export off", "off"},
    {"audit verify", "-key", "public-key"},
    {"config check", "-limit", "request-limit"},
    {"drain", "-reencode", "force"},
    {"events", "-follow", "watch"},
    {"import", "-detach", "no-wait"},
    {"import", "-limit", "bytes-per-second"},
    {"import", "import stop", "stop"},
    {"import set", "-limit", "bytes-per-second"},
    {"import set", "import limit", "bytes-per-second"},
    {"key delete", "key revoke"},
    {"oidc add", "-client-secret", "client-secret-file"},
    {"oidc add", "-keys", "jwks"},
    {"remote add", "-limit", "bytes-per-second"},
    {"remote set", "-limit", "bytes-per-second"},
    {"replication skip", "-to", "remote"},
    {"replication verify", "-to", "remote"},
    {"serve", "-limit", "request-limit"},
    {"usage", "-owner", "user"},
    {"webhook set", "webhook change"},
};

}  // namespace hamster::cli
