// The text of `mc admin config`: SUBSYSTEM[:TARGET] KEY=VALUE ... Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::mcadmin {

struct ConfigLine {
    std::string subsystem = {};
    std::string target = {};                         // empty: it names none
    std::map<std::string, std::string> values = {};  // of a key that is repeated, the last
};

// Clients join their arguments with spaces, so a value without quotes goes on to the next key.
// kInvalid; it quotes nothing.
Result<ConfigLine> parse_config_line(std::string_view text);
// The same for keys without values, as `reset` and `get` send them. Their values are empty.
Result<ConfigLine> parse_config_keys(std::string_view text);

}  // namespace hamster::mcadmin
